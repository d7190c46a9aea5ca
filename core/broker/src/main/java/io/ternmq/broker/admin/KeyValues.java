package io.ternmq.broker.admin;

import io.ternmq.shard.catalog.SettingKey;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import io.ternmq.shard.command.StateCommands;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The key-value settings that tools and clients store in the log, by namespace. The broker's internal namespaces are
 * rejected because they may hold secrets. Admin threads only.
 */
public final class KeyValues {
    private final ShardAccess shard;

    KeyValues(ShardAccess shard) {
        this.shard = shard;
    }

    public Optional<String> get(SettingKey key) {
        rejectInternal(key.namespace());
        return Optional.ofNullable(shard.catalog().setting(key));
    }

    public Map<String, String> in(String namespace) {
        rejectInternal(namespace);
        Map<String, String> found = new TreeMap<>();
        shard.catalog().settings().forEach((key, value) -> {
            if (key.namespace().equals(namespace)) {
                found.put(key.key(), value);
            }
        });
        return found;
    }

    /** Stores and returns the value. Durable on return. */
    public String put(SettingKey key, String value) {
        rejectInternal(key.namespace());
        return shard.execute(outcome -> StateCommands.putSetting(key, value, outcome));
    }

    /** Removes the value and returns whether it existed. */
    public boolean remove(SettingKey key) {
        rejectInternal(key.namespace());
        return shard.<Boolean>execute(outcome -> StateCommands.deleteSetting(key, outcome));
    }

    private static void rejectInternal(String namespace) {
        if (SettingKey.isInternal(namespace)) {
            throw new RejectedException(
                    ErrorCode.NOT_PERMITTED, "namespace: " + namespace + " (expected: one that is not internal)");
        }
    }
}
