package io.ternmq.broker.admin;

import io.ternmq.admin.KeyValueAdmin;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Deletion;
import io.ternmq.shard.command.StateCommands;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The key-value settings that tools and clients store in the log, by namespace. The broker's internal namespaces are
 * rejected because they may hold secrets. Admin threads only.
 */
public final class KeyValues implements KeyValueAdmin {
    /** The namespaces that clients may read but not write, because the broker parses their values at startup. */
    private static final Set<String> READ_ONLY =
            Set.of("TERN_LANES", "TERN_QUEUE_LOCKS", Deletion.NAMESPACE, "TERN_TIME");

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
        requireWritable(namespace);
        shard.<String>execute(outcome -> StateCommands.putSetting(new SettingKey(namespace, key), value, outcome));
    }

    @Override
    public boolean remove(String namespace, String key) {
        requireWritable(namespace);
        return shard.execute(outcome -> StateCommands.deleteSetting(new SettingKey(namespace, key), outcome));
    }

    private static void requireWritable(String namespace) {
        rejectInternal(namespace);
        if (READ_ONLY.contains(namespace)) {
            throw new RejectedException(
                    ErrorCode.NOT_PERMITTED, "namespace: " + namespace + " (expected: one that is not read-only)");
        }
    }

    private static void rejectInternal(String namespace) {
        if (SettingKey.isInternal(namespace)) {
            throw new RejectedException(
                    ErrorCode.NOT_PERMITTED, "namespace: " + namespace + " (expected: one that is not internal)");
        }
    }
}
