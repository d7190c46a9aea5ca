package io.ternmq.backup.standby;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.BackupAdmin.BackupSummary;
import io.ternmq.admin.BackupAdmin.Site;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.backup.AccessKeyCopy;
import io.ternmq.backup.BackupHistory;
import io.ternmq.backup.BackupPacer;
import io.ternmq.backup.BackupStore;
import io.ternmq.backup.BackupWriter;
import io.ternmq.backup.Fence;
import io.ternmq.backup.NewestBackups;
import io.ternmq.backup.Restore;
import io.ternmq.backup.Round;
import io.ternmq.backup.RoundReader;
import io.ternmq.backup.SiteState;
import io.ternmq.backup.SiteTiming;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** Reads rounds from the first site, as its continuous backup would. A seed is a backup into a scratch directory. */
final class SiteFeed extends Feed {
    /** How often the site learns which segments it may delete. */
    private static final long CONFIRM_MS = TimeUnit.MINUTES.toMillis(1);
    /** More than a confirmation adds to the log, which must not cause the next one. */
    private static final long CONFIRM_BYTES_MIN = 64 * 1024;

    private static final long CONFIRM_MS_MAX = TimeUnit.DAYS.toMillis(1);

    private static final String DESTINATION = "standby ";

    private final String name;
    private final SiteAddress address;
    private final BackupPacer pacer;
    private final Map<Integer, Confirmation> confirmed = new HashMap<>();

    private @Nullable Connection connection;
    private @Nullable RoundReader reader;
    private String destination = "";
    private boolean hasReachedEnd;

    private record Confirmation(long position, long timeMs) {}

    SiteFeed(String name, SiteAddress address, long bytesPerSecond, EpochClock clock) {
        this.name = name;
        this.address = address;
        this.pacer = new BackupPacer(bytesPerSecond, clock);
    }

    @Override
    public String location() {
        return name;
    }

    @Override
    long pollMs() {
        return SiteTiming.ROUND_MS;
    }

    private ServerAdmin admin() {
        if (connection == null) {
            connection = address.open();
        }
        return connection.admin();
    }

    /** Returns the name under which the first site registers a standby. */
    static String destination(String standby) {
        return DESTINATION + standby;
    }

    static boolean isDestination(String name) {
        return name.startsWith(DESTINATION);
    }

    @Override
    Source survey(String standby, String current, String site) throws IOException {
        destination = destination(standby);
        var _ = admin().backups().follow(destination, FeatureLevel.NEWEST.number());
        String found = Objects.requireNonNull(admin().backups().status().history());
        // A site that has lost its disk must not replace the only copy of its data with an empty one.
        if (!current.isEmpty()
                && !found.equals(current)
                && (BackupHistory.clusterIdOf(found) != BackupHistory.clusterIdOf(current)
                        || BackupHistory.timelineOf(found) <= BackupHistory.timelineOf(current))) {
            throw new IOException(name + " has the history " + found + " (expected: " + current
                    + ", or a later one). Promote this standby, or empty its directory");
        }
        // The site takes a backup on request, which is always new.
        return new Source(found, new NewestBackups.Summary(SiteState.newId(), Long.MAX_VALUE, 0), null, "", 0);
    }

    @Override
    @Nullable
    Round next(String history, List<Round.Cursor> ends, boolean isThorough) throws IOException {
        if (hasReachedEnd) {
            hasReachedEnd = false;
            confirm(ends);
            return null;
        }
        if (reader == null) {
            reader = new RoundReader(history);
        }
        RoundReader current = reader;
        reader = null; // a reader that has failed is of no use
        Round round = current.next(admin(), ends);
        reader = current;
        hasReachedEnd = round.isComplete();
        return round;
    }

    /** Makes the site keep its log from these positions on. */
    private void confirm(List<Round.Cursor> ends) {
        long nowMs = pacer.nowMs();
        for (int shard = 0; shard < ends.size(); shard++) {
            long position = ends.get(shard).position();
            Confirmation last = confirmed.getOrDefault(shard, new Confirmation(0, 0));
            long ageMs = Math.abs(nowMs - last.timeMs);
            if (ageMs >= (position - last.position >= CONFIRM_BYTES_MIN ? CONFIRM_MS : CONFIRM_MS_MAX)) {
                confirmed.put(shard, new Confirmation(position, nowMs));
                copied(shard, position);
            }
        }
    }

    private void copied(int shard, long position) {
        try {
            admin().shard(admin().shards().get(shard)).backups().copied(destination, position);
        } catch (AdminException rejection) {
            if (rejection.kind() != AdminException.Kind.READ_ONLY) { // a full site can still be read
                throw rejection;
            }
        }
    }

    @Override
    Restore backup(Source source, Path scratch) throws IOException {
        for (int shard = 0; shard < admin().shards().size(); shard++) {
            copied(shard, 0); // or the seed could outlast the segments that follow it
        }
        confirmed.clear();
        BackupStore store = BackupStore.of(scratch.toString(), pacer::nowMs);
        BackupSummary backup = new BackupWriter(admin(), store, pacer, progress -> {})
                .unrecorded()
                .run(0)
                .backup();
        if (!source.history().equals(backup.history())) {
            throw new IOException(name + " has begun the history " + backup.history() + " meanwhile");
        }
        return Restore.of(store, backup.id(), Restore.EVERYTHING);
    }

    @Override
    byte[] accessKey(String fingerprint) throws IOException {
        return AccessKeyCopy.fetch(admin().backups());
    }

    @Override
    void rewind() {
        reader = null;
        hasReachedEnd = false;
    }

    @Override
    void disconnect() {
        Optional.ofNullable(connection).ifPresent(Connection::close);
        connection = null;
        rewind();
    }

    @Override
    void stop() {
        pacer.stop();
    }

    @Override
    Fence fence(Fence fence) {
        try (Connection site = address.open()) {
            return new Fence(fence.site(), fence.history(), fence.apply(site.admin()), fence.successorHistory());
        }
    }

    /** Another site at the address is usually the lost one on an empty disk. */
    @Override
    boolean meansLostSite(Throwable failure) {
        return failure instanceof AdminException rejection
                ? rejection.kind() == AdminException.Kind.UNAVAILABLE
                        || rejection.code().equals(SiteState.OTHER_SITE)
                : address.isUnreachable(failure);
    }

    @Override
    boolean isDirect() {
        return true;
    }

    @Override
    boolean hasReplaced(String site) {
        try (Connection other = address.open()) {
            Site found = other.admin().backups().site();
            return found != null && found.predecessor().equals(site);
        }
    }
}
