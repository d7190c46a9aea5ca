package io.ternmq.protocol.access;

import io.ternmq.protocol.naming.SettingKey;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Stores users, tokens and alerts, in the metadata shard's log or in a database. Changes block until they are durable
 * and visible in {@link #committed}, and throw {@link io.ternmq.protocol.request.RejectedException}.
 */
public interface SettingStore {

    /** Returns a live, read-only view. */
    Map<SettingKey, String> committed();

    void put(SettingKey key, String value);

    void delete(SettingKey key);

    /** Runs the function and applies its edits atomically. It may run on another thread, and more than once. */
    <T> T change(Function<Edit, T> rule);

    /** One atomic change. A read through this object may not see the writes made through it. */
    interface Edit {

        @Nullable
        String get(SettingKey key);

        void forEach(BiConsumer<SettingKey, String> action);

        /** Returns whether no more keys can be added. */
        default boolean isFull() {
            return false;
        }

        /** Rejects the change if the disk is full. */
        default void requireSpace() {}

        void put(SettingKey key, String value);

        void delete(SettingKey key);

        long nowMs();
    }
}
