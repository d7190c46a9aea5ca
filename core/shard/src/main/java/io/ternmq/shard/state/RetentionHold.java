package io.ternmq.shard.state;

import io.ternmq.log.CommitLog;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.catalog.Catalog;
import java.util.Map;

/**
 * Suspends retention in a restored log. Otherwise its messages could expire at the first start, for example because the
 * new server keeps messages for a shorter time than the old one. The hold is a setting in the log, so it is replicated.
 */
public final class RetentionHold {
    private static final SettingKey KEY = new SettingKey(SettingKey.BACKUP, "retention-hold");

    /** The log time and the log position up to which the log was restored, separated by a space. */
    private static final SettingKey RESTORED = new SettingKey(SettingKey.BACKUP, "restore-point");

    /** Retention resumes when the disk is too full for a send of this size. */
    private static final long SPACE_BYTES_MIN = 1_024;

    private RetentionHold() {}

    /** Returns the settings that hold a log which was restored up to this log time and position. */
    public static Map<SettingKey, String> settings(long restoredMs, long position, long untilMs) {
        return Map.of(RESTORED, restoredMs + " " + position, KEY, Long.toString(untilMs));
    }

    /** Returns whether retention is currently suspended. Shard thread only. */
    public static boolean isActive(ShardState state, CommitLog log, long nowMs) {
        String untilMs = state.settings().get(KEY);
        return untilMs != null && nowMs < Long.parseLong(untilMs) && log.hasSpace(SPACE_BYTES_MIN, false);
    }

    /** Returns whether the record at this position came from the backup and is still held. Shard thread only. */
    public static boolean holds(ShardState state, long position, long nowMs) {
        String untilMs = state.settings().get(KEY);
        String restored = state.settings().get(RESTORED);
        return untilMs != null && restored != null && nowMs < Long.parseLong(untilMs) && position < field(restored, 1);
    }

    /**
     * Returns when something with a lifetime of its own expires. If it was in the backup, and was alive at the restore
     * point, that is not before the hold ends. Thread-safe.
     */
    public static long expiresMs(Catalog catalog, long storedMs, long expiresMs) {
        String untilMs = catalog.setting(KEY);
        String restored = catalog.setting(RESTORED);
        if (untilMs == null || restored == null) {
            return expiresMs;
        }
        long restoredMs = field(restored, 0);
        return storedMs <= restoredMs && restoredMs < expiresMs
                ? Math.max(expiresMs, Long.parseLong(untilMs))
                : expiresMs;
    }

    private static long field(String value, int index) {
        return Long.parseLong(value.split(" ", -1)[index]);
    }
}
