package io.ternmq.shard.record;

import io.ternmq.protocol.naming.SettingKey;

/** Deletes a key-value setting. */
public record SettingDeleted(SettingKey key) implements ControlRecord {
    static final int KIND = 10;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        SettingPut.encodeKey(key, out);
    }
}
