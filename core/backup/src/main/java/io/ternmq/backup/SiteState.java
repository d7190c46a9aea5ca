package io.ternmq.backup;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.BackupAdmin.BackupSummary;
import io.ternmq.admin.BackupAdmin.Site;
import io.ternmq.backup.legacy.BackupSummaryText;
import io.ternmq.broker.admin.LoggedSettings;
import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.node.LocalShard;
import io.ternmq.node.admin.local.StandbyLevel;
import io.ternmq.protocol.access.SettingStore;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.BackupPositions;
import io.ternmq.shard.SiteFence;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The operations by which a continuous backup or a standby follows and fences one led shard. Thread-safe; blocks. */
public record SiteState(LocalShard shard) {
    /** Only in the metadata shard. */
    public static final StateKey<Site> KEY =
            StateType.of(StateKind.SITE, Site.class).key();
    /** The error code of a fence that is meant for another site. */
    public static final String OTHER_SITE = "other-site";

    static final StateKey<BackupSummary> LAST_BACKUP = StateType.of(
                    StateKind.LAST_BACKUP, BackupSummary.class, new BackupSummaryText())
            .key();
    /** The time of the last backup to the configured destination. Other backups do not affect the schedule. */
    private static final StateKey<Long> LAST_OWN_BACKUP =
            StateType.of(StateKind.LAST_OWN_BACKUP, Long.class).key();

    private static final Pattern ID = Pattern.compile("[0-9a-f]{32}");
    private static final long REPORT_MS = TimeUnit.DAYS.toMillis(1);

    public static String newId() {
        return UUID.randomUUID().toString().replace("-", "");
    }

    @Nullable
    Site site() {
        return shard.node().router().metadata().catalog().table().get(KEY);
    }

    boolean isFenced() {
        return shard.broker().catalog().table().contains(SiteFence.KEY);
    }

    /** Returns the shard's log time. */
    long nowMs() {
        return shard.broker().timeMs();
    }

    long clockMs() {
        return shard.node().clock().time();
    }

    /** A fenced site records nothing. */
    void onOwnBackup(long startMs) {
        if (!isFenced()) {
            new LoggedSettings(new ShardAccess(shard.broker())).put(LAST_OWN_BACKUP, startMs);
        }
    }

    long lastOwnBackupMs(long withoutOneMs) {
        return shard.broker().catalog().table().getOrDefault(LAST_OWN_BACKUP, withoutOneMs);
    }

    /** Returns whether the last backup was of this history, and went to this destination. */
    boolean hasBackupIn(String location, String history) {
        BackupSummary last = shard.broker().catalog().table().get(LAST_BACKUP);
        return last != null && last.destination().equals(location) && history.equals(last.history());
    }

    /** Writes nothing if nothing has changed, so that an idle site stays idle. A full site can still be followed. */
    Site follow(String destinationId, String destination, int standbyLevel) {
        Site known = site();
        if (known != null && isFenced()) {
            return known;
        }
        try {
            return new LoggedSettings(new ShardAccess(shard.broker())).change(edit -> {
                edit.requireSpace();
                Site site = edit.table().getOrDefault(KEY, new Site(newId(), "", "", List.of(), null));
                edit.put(KEY, site);
                putLevel(edit, StandbyLevel.TYPE.key(destinationId), standbyLevel, destination);
                return site;
            });
        } catch (RejectedException rejection) {
            if (known == null || rejection.errorCode().kind() != ErrorCode.Kind.READ_ONLY) {
                throw rejection;
            }
            return known;
        }
    }

    /** Begins the next timeline, unless the site has already left the history of this name. */
    void leaveHistory(String name) {
        long logId = shard.broker().shard().logId();
        boolean _ = new LoggedSettings(new ShardAccess(shard.broker())).change(edit -> {
            var current = new BackupHistory(logId, edit.table().getOrDefault(BackupHistory.RESTORE_ID, ""));
            boolean isCurrent = current.name().equals(name);
            if (isCurrent) {
                edit.requireSpace();
                edit.put(BackupHistory.RESTORE_ID, BackupHistory.newRestoreId(current.timeline() + 1));
            }
            return isCurrent;
        });
    }

    private static void putLevel(SettingStore.Edit edit, StateKey<StandbyLevel> key, int level, String destination) {
        StandbyLevel before = edit.table().get(key);
        if (level <= 0) {
            edit.delete(key);
        } else if (before == null || before.level() != level || edit.nowMs() - before.reportedMs() > REPORT_MS) {
            // Beyond the limit of destinations, the one with the oldest report is forgotten.
            edit.table().all(StandbyLevel.TYPE).entrySet().stream()
                    .filter(other -> !other.getKey().equals(key))
                    .sorted(Comparator.comparingLong(other -> -other.getValue().reportedMs()))
                    .skip(BackupPositions.DESTINATIONS_MAX)
                    .forEach(other -> edit.delete(other.getKey()));
            long sinceMs = before == null || before.isExpired(edit.nowMs()) ? edit.nowMs() : before.sinceMs();
            edit.put(key, new StandbyLevel(level, destination, edit.nowMs(), sinceMs));
        }
    }

    String fence(String site, String successor) {
        if (!ID.matcher(successor).matches()) {
            throw AdminException.invalid("successor: " + successor + " (expected: 32 hexadecimal digits)");
        }
        Site own = site();
        if (own == null || !own.id().equals(site)) {
            throw new AdminException(
                    AdminException.Kind.NOT_FOUND, OTHER_SITE, "site: " + site + " (expected: the id of this site)");
        }
        return new ShardAccess(shard.broker()).<String>execute(outcome -> new SiteFence(successor, outcome));
    }
}
