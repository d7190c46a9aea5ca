package io.ternmq.backup.standby;

import io.ternmq.backup.AccessKeyCopy;
import io.ternmq.backup.BackupHistory;
import io.ternmq.backup.BackupStore;
import io.ternmq.backup.CorruptFileException;
import io.ternmq.backup.Fence;
import io.ternmq.backup.GapException;
import io.ternmq.backup.NewestBackups;
import io.ternmq.backup.Restore;
import io.ternmq.backup.Round;
import io.ternmq.backup.StandbyReports;
import io.ternmq.backup.StoredRounds;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
    private final NewestBackups backups;
    private final String chosenHistory;
    private final EpochClock clock;

    private Map<String, NewestBackups.Summary> newest = Map.of();
    private long nextNumber = UNKNOWN;

    StoreFeed(Supplier<BackupStore> stores, String chosenHistory, EpochClock clock) {
        this.stores = stores;
        this.store = stores.get();
        this.backups = new NewestBackups(store);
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
    Source survey(String standby, String current, String site) throws IOException {
        newest = backups.summaries();
        if (newest.isEmpty()) {
            throw new IOException(location() + ": no backup (expected: the first site's backup.destination)");
        }
        report(standby);
        List<Fence> fences = Fence.all(store);
        Set<String> open = new TreeSet<>();
        newest.keySet().forEach(history -> open.add(successor(history, fences)));
        String wanted = chosenHistory.isEmpty() ? current : chosenHistory;
        if (wanted.isEmpty() && open.size() != 1) {
            throw new IOException(location() + " holds the backups of " + open.size()
                    + " histories. Choose one with standby.history: " + String.join(", ", open));
        }
        String own = wanted.isEmpty() ? open.iterator().next() : successor(wanted, fences);
        // A restored or rescued site has no fence that names it, and looks like a drill that shares the destination.
        Optional<Map.Entry<String, NewestBackups.Summary>> later = newest.entrySet().stream()
                .filter(other -> open.contains(other.getKey()) && isLater(other.getKey(), own))
                .max(Comparator.comparingLong(other -> other.getValue().timeMs()));
        return new Source(
                own,
                newest.get(own),
                fences.stream()
                        .filter(fence -> fence.site().equals(site))
                        .findFirst()
                        .orElse(null),
                later.map(Map.Entry::getKey).orElse(""),
                later.map(other -> other.getValue().timeMs()).orElse(0L));
    }

    private void report(String standby) {
        try {
            StandbyReports.write(store, standby, FeatureLevel.NEWEST.number(), clock.time());
        } catch (IOException full) {
            // Following matters more, and a store that rejects writes is already a problem of the first site.
        }
    }

    private static boolean isLater(String name, String earlier) {
        return BackupHistory.clusterIdOf(name) == BackupHistory.clusterIdOf(earlier)
                && BackupHistory.timelineOf(name) > BackupHistory.timelineOf(earlier);
    }

    /** Follows the promotions from a history on, and returns the latest history among them that has a backup. */
    private String successor(String history, List<Fence> fences) {
        Set<String> reached = new HashSet<>(Set.of(history)); // histories and sites
        for (boolean hasGrown = true; hasGrown; ) {
            hasGrown = false;
            for (Fence fence : fences) {
                if (reached.contains(fence.history()) || reached.contains(fence.site())) {
                    hasGrown |= reached.addAll(List.of(fence.successor(), fence.successorHistory()));
                }
            }
        }
        return newest.keySet().stream()
                .filter(other -> reached.contains(other) && isLater(other, history))
                .max(Comparator.comparingInt(BackupHistory::timelineOf))
                .orElse(history);
    }

    @Override
    @Nullable
    Round next(String history, List<Round.Cursor> ends, boolean isThorough) throws IOException {
        var rounds = new StoredRounds(store, history);
        try {
            Round round = nextNumber == UNKNOWN ? null : rounds.read(nextNumber);
            if (round != null && round.continues(ends)) {
                nextNumber++;
                return round;
            } else if (round == null && nextNumber != UNKNOWN && !isThorough) {
                return null;
            }
        } catch (CorruptFileException corrupt) {
            // The search tells whether it has cost any entries.
        }
        StoredRounds.Numbered found = search(rounds, ends);
        if (found == null) {
            requireNoNewerBackup(history, ends);
            if (nextNumber == UNKNOWN) {
                throw new IOException(
                        location() + " has no rounds (expected: a first site with backup.continuous=true)");
            }
            return null;
        }
        nextNumber = found.number() + 1;
        return found.round();
    }

    /** A site uses the numbers of its last rounds again if the store has lost them, so the position can be stale. */
    private StoredRounds.@Nullable Numbered search(StoredRounds rounds, List<Round.Cursor> ends) throws IOException {
        Round previous = nextNumber == UNKNOWN ? null : rounds.readIntact(nextNumber - 1);
        if (previous == null || previous.hasMoreThan(ends)) {
            StoredRounds.Numbered last = rounds.lastContinuing(ends);
            if (last != null) {
                return last;
            }
            nextNumber = UNKNOWN;
        }
        long from = nextNumber == UNKNOWN ? 0 : nextNumber;
        try {
            return rounds.next(from, ends);
        } catch (GapException gap) {
            StoredRounds.Numbered last = rounds.lastContinuing(ends);
            if (last != null && last.round().hasMoreThan(ends)) {
                return last;
            }
            rounds.reportGap(from);
            throw gap;
        }
    }

    /** Rounds are at most seconds behind a backup, unless the first site no longer writes them. */
    private void requireNoNewerBackup(String history, List<Round.Cursor> ends) throws GapException {
        NewestBackups.Summary backup = newest.get(history);
        if (backup != null
                && backup.position() > ends.get(0).position()
                && clock.time() - backup.timeMs() > SiteFollower.SURVEY_MS) {
            throw new GapException("backup " + backup.id() + " is newer than the last round");
        }
    }

    @Override
    Restore backup(Source source, Path scratch) throws IOException {
        return Restore.of(store, Objects.requireNonNull(source.backup()).id(), Restore.EVERYTHING);
    }

    @Override
    byte[] accessKey(String fingerprint) throws IOException {
        return AccessKeyCopy.read(store, fingerprint);
    }

    @Override
    void rewind() {
        nextNumber = UNKNOWN;
    }

    @Override
    void withdraw(String standby) throws IOException {
        StandbyReports.delete(stores.get(), standby);
    }

    @Override
    Fence fence(Fence fence) throws IOException {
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
