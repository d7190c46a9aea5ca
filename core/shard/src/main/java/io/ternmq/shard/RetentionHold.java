package io.ternmq.shard;

import io.ternmq.log.CommitLog;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.state.ShardState;

/**
 * Suspends retention in a restored log. Otherwise its messages could expire at the first start, for example because the
 * new server keeps messages for a shorter time than the old one. The hold is a setting in the log, so it is replicated.
 */
public final class RetentionHold {
    private static final SettingKey KEY = new SettingKey(SettingKey.BACKUP, "retention-hold");

    /** Retention resumes when the disk is too full for a send of this size. */
    private static final long SPACE_BYTES_MIN = 1_024;

    private RetentionHold() {}

    /** Appends the hold record, under the conditions of {@link OfflineSettings#put}. */
    public static void append(CommitLog log, long untilMs) {
        OfflineSettings.put(log, KEY, Long.toString(untilMs));
    }

    /** Returns whether retention is currently suspended. Shard thread only. */
    public static boolean isActive(ShardState state, CommitLog log, long nowMs) {
        String untilMs = state.settings().get(KEY);
        return untilMs != null && nowMs < Long.parseLong(untilMs) && log.hasSpace(SPACE_BYTES_MIN, false);
    }
}
