package io.ternmq.backup;

import io.ternmq.backup.legacy.RestoreSilence;
import io.ternmq.log.CommitLog;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.shard.OfflineSettings;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.state.RetentionHold;

/** Writes the state that makes a restored log safe to start, under the conditions of {@link OfflineSettings#put}. */
public final class RestoredSettings {
    private final CommitLog log;
    private final ShardLog opened;

    public RestoredSettings(ShardLog opened) {
        this.log = opened.log();
        this.opened = opened;
    }

    public void beginHistory(BackupHistory history) {
        OfflineSettings.put(opened, BackupHistory.RESTORE_ID, history.restoreId());
    }

    /** Forgets the original's identity, fence, standbys and backups in progress. */
    public void leaveSite() {
        OfflineSettings.deleteAll(opened, StateKind.SITE);
        OfflineSettings.deleteAll(opened, StateKind.SITE_FENCE);
        OfflineSettings.deleteAll(opened, StateKind.STANDBY_LEVEL);
        OfflineSettings.deleteAll(opened, StateKind.BACKUP_POSITIONS);
        OfflineSettings.deleteAll(opened, StateKind.BACKUP_ATTEMPTS);
    }

    /** @param restoredMs the restore point, in log time */
    void hold(long restoredMs, long untilMs, long nowMs) {
        // The hold is measured in log time, which is ahead if the clock once was.
        long aheadMs = untilMs > nowMs ? Math.max(0, log.lastTimeMs() - nowMs) : 0;
        OfflineSettings.put(
                opened, RetentionHold.RESTORED, new RetentionHold.RestoredEnd(restoredMs, log.endPosition()));
        OfflineSettings.put(opened, RetentionHold.UNTIL_MS, untilMs + aheadMs);
    }

    /** Returns whether there are channels, and so a silence. */
    boolean silenceAlerts() {
        boolean hasChannels = !opened.table().ids(StateKind.ALERT_CHANNEL).isEmpty();
        if (hasChannels) {
            OfflineSettings.append(log, RestoreSilence.record());
        }
        return hasChannels;
    }

    void deleteSchedules() {
        OfflineSettings.deleteAll(opened, StateKind.SCHEDULE);
        OfflineSettings.deleteAll(opened, StateKind.SCHEDULE_PROGRESS);
    }
}
