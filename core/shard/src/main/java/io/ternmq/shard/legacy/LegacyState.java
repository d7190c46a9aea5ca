package io.ternmq.shard.legacy;

import io.ternmq.protocol.legacy.LegacyKeys;
import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateValue;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.SettingDeleted;
import io.ternmq.shard.record.SettingPut;
import io.ternmq.shard.record.StateChanged;

/** Translates between changes of the state table and the key-value records that stand for them at feature level 2. */
public final class LegacyState {
    private LegacyState() {}

    /** Returns the change of state that a key-value record stands for, or else the record itself. */
    public static ControlRecord read(ControlRecord record) {
        if (record instanceof SettingPut put) {
            StateId id = LegacyKeys.idOf(put.key());
            return id == null ? record : new StateChanged(id, StateValue.ofText(put.value()));
        } else if (record instanceof SettingDeleted deleted) {
            StateId id = LegacyKeys.idOf(deleted.key());
            return id == null ? record : new StateChanged(id, null);
        }
        return record;
    }

    /** Returns whether the value is stored as a key-value entry. It stays one until its row is next written. */
    public static boolean isEntry(StateValue value) {
        return value.version() == StateValue.TEXT_VERSION;
    }

    public static ControlRecord put(StateId id, StateValue value) {
        return isEntry(value) ? new SettingPut(LegacyKeys.keyOf(id), value.text()) : new StateChanged(id, value);
    }
}
