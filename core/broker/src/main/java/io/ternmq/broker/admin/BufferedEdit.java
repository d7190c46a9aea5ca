package io.ternmq.broker.admin;

import io.ternmq.protocol.access.SettingStore;
import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** An edit of the accounts that sees its own writes, for a change whose steps depend on each other. */
final class BufferedEdit implements SettingStore.Edit {
    private final SettingStore.Edit stored;
    private final StateTable table = new StateTable();
    private final Map<StateId, Runnable> writes = new LinkedHashMap<>();

    BufferedEdit(SettingStore.Edit stored) {
        this.stored = stored;
        for (StateKind kind :
                List.of(StateKind.ACCOUNT, StateKind.ACCESS_TOKEN, StateKind.HAS_USERS, StateKind.KEY_FINGERPRINT)) {
            stored.table()
                    .ids(kind)
                    .forEach(id -> table.apply(id, stored.table().value(id)));
        }
    }

    /** Passes the writes on. */
    void flush() {
        writes.values().forEach(Runnable::run);
    }

    @Override
    public StateTable table() {
        return table;
    }

    @Override
    public boolean isFull() {
        return stored.isFull();
    }

    @Override
    public void requireSpace() {
        stored.requireSpace();
    }

    @Override
    public <V> void put(StateKey<V> key, V value) {
        table.apply(key.id(), key.type().encode(value));
        writes.put(key.id(), () -> stored.put(key, value));
    }

    @Override
    public void delete(StateKey<?> key) {
        table.apply(key.id(), null);
        writes.put(key.id(), () -> stored.delete(key));
    }

    @Override
    public long nowMs() {
        return stored.nowMs();
    }
}
