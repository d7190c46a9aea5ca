package io.ternmq.broker.admin;

import io.ternmq.admin.KeyValueAdmin;
import io.ternmq.protocol.legacy.LegacyKeys;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.command.StateCommands;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The key-value settings that tools and clients store in the log, by namespace. The namespaces in which feature
 * level 2 stores the server's own state are rejected. Admin threads only.
 */
public final class KeyValues implements KeyValueAdmin {
    private final ShardAccess shard;

    KeyValues(ShardAccess shard) {
        this.shard = shard;
    }

    @Override
    public Optional<String> get(String namespace, String key) {
        rejectInternal(namespace);
        return Optional.ofNullable(shard.catalog().setting(new SettingKey(namespace, key)));
    }

    @Override
    public Map<String, String> list(String namespace) {
        rejectInternal(namespace);
        Map<String, String> found = new TreeMap<>();
        shard.catalog().settings().forEach((key, value) -> {
            if (key.namespace().equals(namespace)) {
                found.put(key.key(), value);
            }
        });
        return found;
    }

    @Override
    public void put(String namespace, String key, String value) {
        rejectInternal(namespace);
        shard.<String>execute(outcome -> StateCommands.putSetting(new SettingKey(namespace, key), value, outcome));
    }

    @Override
    public boolean remove(String namespace, String key) {
        rejectInternal(namespace);
        return shard.execute(outcome -> StateCommands.deleteSetting(new SettingKey(namespace, key), outcome));
    }

    private static void rejectInternal(String namespace) {
        if (LegacyKeys.isReserved(namespace)) {
            throw new RejectedException(
                    ErrorCode.NOT_PERMITTED, "namespace: " + namespace + " (expected: one that is not internal)");
        }
    }
}
