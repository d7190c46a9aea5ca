package io.ternmq.backup;

import io.ternmq.admin.BackupAdmin.BackupSummary;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists, verifies and prunes the backups of a store. Not thread-safe. */
public final class BackupCatalog {
    private final BackupStore store;
    private final List<BackupPiece> failed = new ArrayList<>();
    /** The number of the round at which each history's rounds break off. */
    private final Map<String, Long> gaps = new HashMap<>();

    /**
     * A backup in the store.
     *
     * @param summary null if its manifest cannot be read
     * @param problems its missing and corrupt files
     */
    public record Checked(String id, @Nullable BackupSummary summary, List<String> problems) {}

    public BackupCatalog(BackupStore store) {
        this.store = store;
    }

    /** Returns the backups, newest first, with the files that are missing or marked as corrupt. Reads only manifests. */
    public List<Checked> list() throws IOException {
        List<String> ids = BackupManifest.ids(store);
        Map<String, Long> stored = store.list(BackupPiece.PREFIX);
        return check(ids, manifest -> damagedFiles(manifest, stored));
    }

    /** Describes the files of a backup that a listing of the pieces shows as missing or marked as corrupt. */
    static List<String> damagedFiles(BackupManifest manifest, Map<String, Long> stored) {
        return manifest.pieces()
                .filter(piece -> !piece.isIn(stored) || stored.containsKey(piece.name() + CorruptPieces.MARKER_SUFFIX))
                .map(piece -> piece.name() + (stored.containsKey(piece.name()) ? " is corrupt" : " is missing"))
                .toList();
    }

    /**
     * Reads every file of the backups once, and compares it with its checksum.
     *
     * @param id null for all backups, and the rounds that follow the newest of each history
     * @param progress receives the number of bytes read so far
     */
    public List<Checked> verify(@Nullable String id, LongConsumer progress) throws IOException {
        Map<String, Optional<String>> problems = new HashMap<>();
        AtomicLong bytes = new AtomicLong();
        List<Checked> backups = check(
                select(store, id),
                manifest -> manifest.pieces()
                        .flatMap(piece -> problems
                                .computeIfAbsent(piece.name(), name -> {
                                    progress.accept(bytes.addAndGet(piece.bytes()));
                                    return problem(piece);
                                })
                                .stream())
                        .toList());
        return id == null ? withGaps(backups) : backups;
    }

    /** Reads the rounds as a restore does, and adds a gap to the problems of the backup before it. */
    private List<Checked> withGaps(List<Checked> newestFirst) throws IOException {
        RoundsAsBackup rounds = RoundsAsBackup.of(store, null);
        Set<String> seen = new HashSet<>();
        List<Checked> all = new ArrayList<>();
        for (Checked backup : newestFirst) {
            String history = backup.summary == null ? null : backup.summary.history();
            RoundsAsBackup.Gap gap = history != null && seen.add(history) ? rounds.gap(history) : null;
            List<String> problems = new ArrayList<>(backup.problems);
            if (history != null && gap != null && seen.size() > 1) {
                problems.add("the earlier history " + history + " has a gap: " + gap.reason() + ". Once you no longer"
                        + " need that history, run 'tern backup prune DEST --history " + history + " --keep 0'");
            } else if (history != null && gap != null) {
                problems.add("the continuous backup has a gap, which the next backup closes: " + gap.reason());
                gaps.put(history, gap.number());
            }
            all.add(new Checked(backup.id, backup.summary, problems));
        }
        return all;
    }

    /**
     * Marks the files that failed {@link #verify}. The next backup rechecks marked files and copies the corrupt ones
     * again. Writes nothing if no file failed.
     *
     * @return whether any file failed verification
     * @throws IOException if the store is read-only or locked
     */
    @SuppressWarnings("try") // the resource is only held, as a lock
    public boolean markCorrupt() throws IOException {
        gaps.forEach((history, number) -> new StoredRounds(store, history).reportGap(number));
        if (failed.isEmpty()) {
            return !gaps.isEmpty();
        }
        try (Closeable lock = store.lock()) {
            Map<String, Long> stored = store.list(BackupPiece.PREFIX);
            for (BackupPiece piece : failed) {
                if (piece.isIn(stored)) {
                    CorruptPieces.mark(store, piece);
                }
            }
        }
        return true;
    }

    /** Returns the given backup id or, if it is null, all backup ids, newest first. The result is never empty. */
    static List<String> select(BackupStore store, @Nullable String id) throws IOException {
        List<String> ids = BackupManifest.ids(store);
        if (ids.isEmpty()) {
            throw new IOException(store.location() + ": no backup (expected: the destination of a complete backup)");
        }
        if (id != null && !ids.contains(id)) {
            throw new IOException(
                    "backup: " + id + " (expected: one that 'tern backup list' shows, such as " + ids.get(0) + ")");
        }
        return id == null ? ids : List.of(id);
    }

    private Optional<String> problem(BackupPiece piece) {
        try {
            var _ = piece.read(store);
            return Optional.empty();
        } catch (IOException e) {
            failed.add(piece);
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private List<Checked> check(List<String> ids, Function<BackupManifest, List<String>> problems) {
        List<Checked> all = new ArrayList<>();
        for (String id : ids) {
            try {
                List<String> found = new ArrayList<>();
                BackupManifest manifest = BackupManifest.read(store, id, found::add);
                found.addAll(problems.apply(manifest));
                all.add(new Checked(id, manifest.summary(store, !found.isEmpty()), found));
            } catch (IOException e) {
                all.add(new Checked(id, null, List.of(String.valueOf(e.getMessage()))));
            }
        }
        return all;
    }

    /** Deletes all but the newest backups of each history, and the files that no backup needs. Returns the deleted ids. */
    public List<String> prune(int keep) throws IOException {
        return prune(keep, null);
    }

    /**
     * Like {@link #prune(int)}, for one history.
     *
     * @param keep 0 deletes all backups of the history
     * @param history its name; null for all
     */
    @SuppressWarnings("try") // the resource is only held, as a lock
    public List<String> prune(int keep, @Nullable String history) throws IOException {
        var _ = select(store, null);
        if (history != null) {
            Set<String> known = new TreeSet<>();
            list().stream()
                    .flatMap(backup -> Stream.ofNullable(backup.summary()))
                    .forEach(backup -> known.add(backup.history()));
            if (!known.contains(history)) {
                throw new IOException("history: " + history + " (expected: one of " + String.join(", ", known) + ")");
            }
        }
        try (Closeable lock = store.lock()) {
            return pruneLocked(
                    keep,
                    manifest -> history == null || manifest.history().name().equals(history));
        }
    }

    /**
     * Deletes old backups; the caller must hold the lock. Manifests are deleted first, so an interruption leaves only
     * unused files. Each history is counted separately, so that a server that has lost its data does not push out the
     * backups that still have it. A corrupt manifest is deleted once it is older than all that are to be kept.
     *
     * @param keep the number of intact backups to keep
     * @throws IOException if a manifest that may be sound cannot be read, since the files that it needs are then unknown
     */
    List<String> pruneLocked(int keep, Predicate<BackupManifest> isSelected) throws IOException {
        Map<String, Long> stored = store.list(BackupPiece.PREFIX);
        Set<String> unneeded = new HashSet<>(stored.keySet());
        unneeded.removeIf(name -> !BackupPiece.isName(name));
        List<String> marked = CorruptPieces.marked(stored.keySet());
        marked.forEach(stored::remove);
        List<String> expired = new ArrayList<>();
        Set<String> ofExpired = new HashSet<>();
        Map<BackupHistory, Integer> counts = new HashMap<>();
        boolean keepsCorrupt = false;
        Map<String, List<BackupManifest>> newestKept = new HashMap<>();
        for (String id : BackupManifest.ids(store)) {
            BackupManifest manifest;
            try {
                manifest = BackupManifest.read(store, id);
            } catch (CorruptFileException corrupt) {
                if (!counts.isEmpty() && counts.values().stream().allMatch(count -> count >= keep)) {
                    expired.add(id);
                } else {
                    keepsCorrupt = true;
                }
                continue;
            }
            List<BackupManifest> kept =
                    newestKept.computeIfAbsent(manifest.history().name(), name -> new ArrayList<>());
            if (isSelected.test(manifest) && counts.getOrDefault(manifest.history(), 0) >= keep) {
                expired.add(id);
                manifest.pieces().forEach(piece -> ofExpired.add(piece.name()));
            } else {
                if (isSelected.test(manifest)) {
                    counts.merge(manifest.history(), manifest.isIntact(stored) ? 1 : 0, Integer::sum);
                }
                manifest.pieces().forEach(piece -> unneeded.remove(piece.name()));
                if (!isEnoughForRounds(kept, stored)) {
                    kept.add(manifest);
                }
            }
        }
        if (keepsCorrupt) { // the files that no readable manifest names may be its own
            unneeded.retainAll(ofExpired);
        }
        for (String name : marked) {
            if (unneeded.contains(name)) {
                unneeded.add(name + CorruptPieces.MARKER_SUFFIX);
            }
        }
        store.delete(expired.stream().map(BackupManifest::name).toList());
        unneeded.addAll(BackupManifest.orphanedCopies(store));
        store.delete(unneeded);
        for (var history : newestKept.entrySet()) {
            List<BackupManifest> kept = history.getValue();
            new StoredRounds(store, history.getKey()).deleteBefore(kept.isEmpty() ? null : kept.get(kept.size() - 1));
        }
        return expired;
    }

    /** The rounds since the second intact backup stay, so that a standby can be an interval behind. */
    private static boolean isEnoughForRounds(List<BackupManifest> newest, Map<String, Long> stored) {
        return newest.size() >= 2 && newest.get(newest.size() - 1).isIntact(stored);
    }
}
