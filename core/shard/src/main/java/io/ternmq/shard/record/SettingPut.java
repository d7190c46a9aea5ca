package io.ternmq.shard.record;

import io.ternmq.protocol.legacy.LegacyKeys;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.state.StateId;

/** Sets a key-value setting. */
public record SettingPut(SettingKey key, String value) implements ControlRecord {
    static final int KIND = 9;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        encodeKey(key, out).string(value);
    }

    /** Hides secret values. */
    @Override
    public String toString() {
        StateId id = LegacyKeys.idOf(key);
        return "SettingPut[key=" + key + ", value="
                + (id != null && id.kind().isSecret() ? "(" + value.length() + " characters, not shown)" : value) + "]";
    }

    static RecordOutput encodeKey(SettingKey key, RecordOutput out) {
        return out.string(key.namespace()).string(key.key());
    }

    static SettingKey decodeKey(RecordInput in) {
        return new SettingKey(in.string(), in.string());
    }
}
