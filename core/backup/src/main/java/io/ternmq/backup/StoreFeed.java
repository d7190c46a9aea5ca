package io.ternmq.backup;

import io.ternmq.protocol.upgrade.FeatureLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** Follows the rounds that a continuous backup writes to a store. It polls for the next round by its name. */
final class StoreFeed extends Feed {
    private static final long POLL_MS = 200;
    private static final long UNKNOWN = -1;

    private final Supplier<BackupStore> stores;
    private final BackupStore store;
    private final String chosenHistory;
    private final EpochClock clock;

    private List<String> ids = List.of();
    private Map<String, BackupManifest> newest = Map.of();
    private long nextNumber = UNKNOWN;

    StoreFeed(Supplier<BackupStore> stores, String chosenHistory, EpochClock clock) {
        this.stores = stores;
        this.store = stores.get();
        this.chosenHistory = chosenHistory;
        this.clock = clock;
    }

    @Override
    public String location() {
        return store.location();
    }

    @Override
    long pollMs() {
        return POLL_MS;
    }

    @Override
    String history(String standby, String current) throws IOException {
        List<String> found = BackupCatalog.select(store, null);
        if (!found.equals(ids)) {
            newest = BackupManifest.newestByHistory(store);
            ids = found;
        }
        report(standby);
        List<Fence> fences = Fence.all(store);
        Set<String> open = new TreeSet<>();
        newest.keySet().forEach(history -> open.add(successor(history, fences)));
        if (!chosenHistory.isEmpty()) {
            return successor(chosenHistory, fences);
        }
        String own = successor(current, fences);
        // A restored or rescued site has no fence that names it, and looks like a drill that shares the destination.
        open.removeIf(other -> !own.isEmpty() && !other.equals(own) && !isLater(other, own));
        if (!own.isEmpty()) {
            open.add(own);
        }
        if (open.size() != 1) {
            throw new IOException(location() + " holds the backups of " + open.size()
                    + " histories. Choose one with standby.history: " + String.join(", ", open));
        }
        return open.iterator().next();
    }

    private void report(String standby) {
        try {
            StandbyReports.write(store, standby, FeatureLevel.NEWEST.number(), clock.time());
        } catch (IOException full) {
            // Following matters more, and a store that rejects writes is already a problem of the first site.
        }
    }

    private static boolean isLater(String history, String other) {
        return BackupHistory.clusterIdOf(history) == BackupHistory.clusterIdOf(other)
                && BackupHistory.timelineOf(history) > BackupHistory.timelineOf(other);
    }

    /** Follows the unplanned promotions whose history has a backup. */
    private String successor(String history, List<Fence> fences) {
        for (Fence fence : fences) {
            if (fence.history().equals(history) && isLater(fence.successorHistory(), history)) {
                String last = successor(fence.successorHistory(), fences);
                if (newest.containsKey(last)) {
                    return last;
                }
            }
        }
        return history;
    }

    @Override
    @Nullable
    Round next(String history, List<Round.Cursor> ends, boolean isThorough) throws IOException {
        var rounds = new StoredRounds(store, history);
        if (nextNumber == UNKNOWN) {
            List<Long> numbers = rounds.numbers();
            if (numbers.isEmpty()) {
                throw new GapException(
                        location() + " has no rounds (expected: a first site with backup.continuous=true)");
            }
            nextNumber = numbers.get(Math.max(0, rounds.lastContinuing(numbers, ends)));
        }
        Round round = read(rounds);
        if (round == null && isThorough) {
            long number = nextNumber;
            boolean hasLater = rounds.numbers().stream().anyMatch(other -> other > number);
            round = read(rounds);
            if (round == null && hasLater) {
                throw new GapException(rounds.name(number) + " is missing");
            }
            BackupManifest backup = newest.get(history);
            // Rounds are at most seconds behind a backup, unless the first site no longer writes them.
            if (round == null
                    && backup != null
                    && backup.cuts().get(0).position() > ends.get(0).position()
                    && clock.time() - backup.timeMs() > Standby.CHECK_MS) {
                throw new GapException("backup " + backup.id() + " is newer than the last round");
            }
        }
        nextNumber += round == null ? 0 : 1;
        return round;
    }

    private @Nullable Round read(StoredRounds rounds) throws IOException {
        try {
            return rounds.read(nextNumber);
        } catch (CorruptFileException corrupt) {
            throw new GapException(String.valueOf(corrupt.getMessage()));
        }
    }

    @Override
    Seed seed(String history, long afterMs, Path scratch) throws IOException {
        BackupManifest backup = newest.get(history);
        if (backup == null || backup.shards().get(0).timeMs() <= afterMs) {
            throw new IOException("waiting for the next backup of the history " + history + " in " + location());
        }
        return new Seed(store, backup.id());
    }

    @Override
    byte[] accessKey(String fingerprint) {
        return AccessKeyCopy.read(store, fingerprint);
    }

    @Override
    void reset() {
        nextNumber = UNKNOWN;
    }

    @Override
    void stop() {
        // A seed only names a backup.
    }

    @Override
    String fence(Fence fence) throws IOException {
        return fence.write(stores.get());
    }

    @Override
    boolean meansLostSite(Throwable failure) {
        return false;
    }

    @Override
    boolean isDirect() {
        return false;
    }

    @Override
    boolean hasReplaced(String site) throws IOException {
        return Fence.read(stores.get(), site) != null;
    }
}
