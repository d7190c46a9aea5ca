package io.ternmq.protocol.access;

import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import java.util.function.Function;

/**
 * Stores the server's own state, in the metadata shard's log or in a database. Changes block until they are durable
 * and visible in {@link #committed}, and throw {@link io.ternmq.protocol.request.RejectedException}.
 */
public interface SettingStore {

    /** Returns a live, read-only view. */
    StateTable committed();

    <V> void put(StateKey<V> key, V value);

    void delete(StateKey<?> key);

    /** Runs the function and applies its edits atomically. It may run on another thread, and more than once. */
    <T> T change(Function<Edit, T> rule);

    /** One atomic change. A read through this object may not see the writes made through it. */
    interface Edit {

        StateTable table();

        /** Returns whether no more keys can be added. */
        default boolean isFull() {
            return false;
        }

        /** Rejects the change if the disk is full. */
        default void requireSpace() {}

        <V> void put(StateKey<V> key, V value);

        void delete(StateKey<?> key);

        long nowMs();
    }
}
