package io.ternmq.backup;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.BackupAdmin.Site;
import io.ternmq.broker.admin.LoggedSettings;
import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.node.LocalShard;
import io.ternmq.node.admin.local.StandbyLevel;
import io.ternmq.protocol.access.SettingStore;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.shard.BackupPositions;
import io.ternmq.shard.SiteFence;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The operations by which a continuous backup or a standby follows and fences one led shard. Thread-safe; blocks. */
record SiteState(LocalShard shard) {
    /** Only in the metadata shard. */
    static final StateKey<Site> KEY = StateType.of(StateKind.SITE, Site.class).key();
    /** The error code of a fence that is meant for another site. */
    static final String OTHER_SITE = "other-site";

    private static final Pattern ID = Pattern.compile("[0-9a-f]{32}");
    private static final long REPORT_MS = TimeUnit.DAYS.toMillis(1);

    static String newId() {
        return UUID.randomUUID().toString().replace("-", "");
    }

    @Nullable
    Site site() {
        return shard.node().router().metadata().catalog().table().get(KEY);
    }

    boolean isFenced() {
        return shard.broker().catalog().table().contains(SiteFence.KEY);
    }

    /** Writes nothing if nothing has changed, so that an idle site stays idle. */
    Site follow(String destinationId, String destination, int standbyLevel) {
        shard.broker().catalog().featureLevel().require(Feature.STANDBY, "a continuous backup or a standby");
        Site known = site();
        if (known != null && isFenced()) {
            return known;
        }
        return new LoggedSettings(new ShardAccess(shard.broker())).change(edit -> {
            edit.requireSpace();
            Site site = edit.table().getOrDefault(KEY, new Site(newId(), "", "", List.of()));
            edit.put(KEY, site);
            putLevel(
                    edit,
                    StandbyLevel.TYPE.key(destinationId),
                    new StandbyLevel(standbyLevel, destination, edit.nowMs()));
            return site;
        });
    }

    /** Begins the next timeline, unless the site has already left the history of this name. */
    void leaveHistory(String name) {
        long logId = shard.broker().shard().logId();
        boolean unused = new LoggedSettings(new ShardAccess(shard.broker())).change(edit -> {
            var current = new BackupHistory(logId, edit.table().getOrDefault(BackupHistory.RESTORE_ID, ""));
            boolean isCurrent = current.name().equals(name);
            if (isCurrent) {
                edit.requireSpace();
                edit.put(BackupHistory.RESTORE_ID, BackupHistory.newRestoreId(current.timeline() + 1));
            }
            return isCurrent;
        });
    }

    private static void putLevel(SettingStore.Edit edit, StateKey<StandbyLevel> key, StandbyLevel report) {
        StandbyLevel before = edit.table().get(key);
        if (report.level() <= 0) {
            edit.delete(key);
        } else if (before == null
                || before.level() != report.level()
                || edit.nowMs() - before.reportedMs() > REPORT_MS) {
            // Beyond the limit of destinations, the one with the oldest report is forgotten.
            edit.table().all(StandbyLevel.TYPE).entrySet().stream()
                    .filter(other -> !other.getKey().equals(key))
                    .sorted(Comparator.comparingLong(other -> -other.getValue().reportedMs()))
                    .skip(BackupPositions.DESTINATIONS_MAX)
                    .forEach(other -> edit.delete(other.getKey()));
            edit.put(key, report);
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
