package io.ternmq.backup;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps a restored or copied server from beginning its history in the destination of the site that its data came from,
 * while that site writes rounds. Not thread-safe.
 */
final class OtherHistories {
    /** A site that was seen running gets the time for a restart. */
    private static final long RESTART_MS_MAX = TimeUnit.MINUTES.toMillis(5);

    private final BackupStore store;
    private final NewestBackups backups;
    private final Map<String, Watch> watches = new HashMap<>();

    private record Watch(long lastNumber, long silentSinceMs, boolean wasRunning) {}

    OtherHistories(BackupStore store) {
        this.store = store;
        this.backups = new NewestBackups(store);
    }

    /**
     * Returns whether the other histories of this data have ended; false while that is open.
     *
     * @throws IOException if another site writes one
     */
    boolean haveEnded(String own, LongSupplier clock) throws IOException {
        List<String> others = backups.manifests().keySet().stream()
                .filter(other -> !other.equals(own))
                .filter(other -> BackupHistory.clusterIdOf(other) == BackupHistory.clusterIdOf(own))
                .toList();
        if (others.isEmpty()
                || Fence.all(store).stream()
                        .anyMatch(fence -> fence.successorHistory().equals(own))) {
            return true;
        }
        boolean haveEnded = true;
        for (String other : others) {
            long listedMs = clock.getAsLong();
            Watch watch = watches.get(other);
            long last = new StoredRounds(store, other).last(watch == null ? 0 : watch.lastNumber);
            if (watch == null || last != watch.lastNumber) {
                watch = new Watch(last, clock.getAsLong(), watch != null);
                watches.put(other, watch);
            }
            if (watch.wasRunning && listedMs - watch.silentSinceMs < RESTART_MS_MAX) {
                throw new IOException("another server writes its backups to " + store.location() + " (history "
                        + other + "), and this one has a copy of its data. Give this server its own"
                        + " backup.destination, or stop the other one and restart this one");
            }
            haveEnded &= last == StoredRounds.NONE || listedMs - watch.silentSinceMs >= SiteTiming.SILENCE_MS;
        }
        return haveEnded;
    }
}
