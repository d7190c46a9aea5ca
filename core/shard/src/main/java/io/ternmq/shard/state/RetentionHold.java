package io.ternmq.shard.state;

import io.ternmq.log.CommitLog;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.catalog.Catalog;

/**
 * Suspends retention in a restored log. Otherwise its messages could expire at the first start, for example because the
 * new server keeps messages for a shorter time than the old one. The hold is stored in the log, so it is replicated.
 */
public final class RetentionHold {
    /** The end of the hold, in log time. */
    public static final StateKey<Long> UNTIL_MS =
            StateType.of(StateKind.RETENTION_HOLD, Long.class).key();

    public static final StateKey<RestoredEnd> RESTORED =
            StateType.of(StateKind.RESTORE_POINT, RestoredEnd.class).key();

    /** Retention resumes when the disk is too full for a send of this size. */
    private static final long SPACE_BYTES_MIN = 1_024;

    private RetentionHold() {}

    /** The log time and the log position up to which the log was restored. */
    public record RestoredEnd(long timeMs, long position) {}

    /** Returns whether retention is currently suspended. Shard thread only. */
    public static boolean isActive(ShardState state, CommitLog log, long nowMs) {
        Long untilMs = state.table().get(UNTIL_MS);
        return untilMs != null && nowMs < untilMs && log.hasHeadroom(SPACE_BYTES_MIN);
    }

    /** Returns whether the record at this position came from the backup and is still held. Shard thread only. */
    public static boolean holds(ShardState state, long position, long nowMs) {
        Long untilMs = state.table().get(UNTIL_MS);
        RestoredEnd restored = state.table().get(RESTORED);
        return untilMs != null && restored != null && nowMs < untilMs && position < restored.position;
    }

    /**
     * Returns when something with a lifetime of its own expires. If it was in the backup, and was alive at the restore
     * point, that is not before the hold ends. Thread-safe.
     */
    public static long expiresMs(Catalog catalog, long storedMs, long expiresMs) {
        Long untilMs = catalog.table().get(UNTIL_MS);
        RestoredEnd restored = catalog.table().get(RESTORED);
        if (untilMs == null || restored == null) {
            return expiresMs;
        }
        long restoredMs = restored.timeMs;
        return storedMs <= restoredMs && restoredMs < expiresMs ? Math.max(expiresMs, untilMs) : expiresMs;
    }
}
