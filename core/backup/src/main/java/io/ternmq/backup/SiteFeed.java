package io.ternmq.backup;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.BackupAdmin.BackupSummary;
import io.ternmq.admin.BackupAdmin.Site;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** Reads rounds from the first site, as its continuous backup would. A seed is a backup into a scratch directory. */
final class SiteFeed extends Feed {
    /** How often the site learns which segments it may delete. */
    private static final long CONFIRM_MS = TimeUnit.MINUTES.toMillis(1);
    /** More than a confirmation adds to the log, which must not cause the next one. */
    private static final long CONFIRM_BYTES_MIN = 64 * 1024;

    private static final long CONFIRM_MS_MAX = TimeUnit.DAYS.toMillis(1);

    private final String name;
    private final SiteAddress address;
    private final BackupPacer pacer;
    private final Map<Integer, Confirmation> confirmed = new HashMap<>();

    private @Nullable Connection connection;
    private @Nullable RoundReader reader;
    private String destination = "";
    private boolean isSettled;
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
        return ContinuousBackup.ROUND_MS;
    }

    private ServerAdmin admin() {
        if (connection == null) {
            connection = address.open();
        }
        return connection.admin();
    }

    @Override
    String history(String standby, String current) throws IOException {
        destination = "standby " + standby;
        Site unused = admin().backups().follow(destination, FeatureLevel.NEWEST.number());
        String found = Objects.requireNonNull(admin().backups().status().history());
        // A site that has lost its disk must not replace the only copy of its data with an empty one.
        if (!current.isEmpty()
                && !found.equals(current)
                && (BackupHistory.clusterIdOf(found) != BackupHistory.clusterIdOf(current)
                        || BackupHistory.timelineOf(found) <= BackupHistory.timelineOf(current))) {
            throw new IOException(name + " has the history " + found + " (expected: " + current
                    + ", or a later one). Promote this standby, or empty its directory");
        }
        return found;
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
        Round round = reader.next(admin(), ends);
        if (round.isEmpty() && isSettled && round.parts().size() == ends.size()) {
            confirm(ends);
            return null;
        }
        isSettled = round.isSettled();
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
    Seed seed(String history, long afterMs, Path scratch) throws IOException {
        for (int shard = 0; shard < admin().shards().size(); shard++) {
            copied(shard, 0); // or the seed could outlast the segments that follow it
        }
        confirmed.clear();
        var store = new DirectoryStore(scratch);
        BackupSummary backup = new BackupWriter(admin(), store, pacer, progress -> {})
                .unrecorded()
                .run(0)
                .backup();
        if (!history.equals(backup.history())) {
            throw new IOException(name + " has begun the history " + backup.history() + " meanwhile");
        }
        return new Seed(store, backup.id());
    }

    @Override
    byte[] accessKey(String fingerprint) throws IOException {
        return AccessKeyCopy.fetch(admin().backups());
    }

    @Override
    void reset() {
        Optional.ofNullable(connection).ifPresent(Connection::close);
        connection = null;
        reader = null;
        isSettled = false;
        hasReachedEnd = false;
    }

    @Override
    void stop() {
        pacer.stop();
    }

    @Override
    String fence(Fence fence) {
        try (Connection site = address.open()) {
            return fence.apply(site.admin());
        }
    }

    /** Another site at the address is usually the lost one on an empty disk. */
    @Override
    boolean meansLostSite(Throwable failure) {
        return failure instanceof AdminException rejection
                ? rejection.kind() == AdminException.Kind.UNAVAILABLE
                        || rejection.code().equals(SiteState.OTHER_SITE)
                : failure instanceof TimeoutException || address.isUnreachable(failure);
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
