package io.ternmq.node.backup;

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
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Lists, verifies and prunes the backups of a store. Not thread-safe. */
public final class BackupCatalog {
    private final BackupStore store;
    private final List<BackupPiece> failed = new ArrayList<>();

    /**
     * A backup in the store.
     *
     * @param summary null if its manifest cannot be read
     * @param problems why it cannot be restored
     */
    public record Checked(String id, @Nullable BackupSummary summary, List<String> problems) {}

    public BackupCatalog(BackupStore store) {
        this.store = store;
    }

    /** Returns the backups, newest first. Reads only their manifests. */
    public List<Checked> list() throws IOException {
        return check(BackupManifest.ids(store), manifest -> List.of());
    }

    /**
     * Reads every file of the backups once, and compares it with its checksum.
     *
     * @param id null for all backups
     * @param progress receives the number of bytes read so far
     */
    public List<Checked> verify(@Nullable String id, LongConsumer progress) throws IOException {
        Map<String, Optional<String>> problems = new HashMap<>();
        AtomicLong bytes = new AtomicLong();
        return check(
                select(store, id),
                manifest -> manifest.pieces()
                        .flatMap(piece -> problems
                                .computeIfAbsent(piece.name(), name -> {
                                    progress.accept(bytes.addAndGet(piece.bytes()));
                                    return problem(piece);
                                })
                                .stream())
                        .toList());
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
        if (failed.isEmpty()) {
            return false;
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
            byte[] unused = piece.read(store);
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
                BackupManifest manifest = BackupManifest.read(store, id);
                all.add(new Checked(id, manifest.summary(store), problems.apply(manifest)));
            } catch (IOException e) {
                all.add(new Checked(id, null, List.of(String.valueOf(e.getMessage()))));
            }
        }
        return all;
    }

    /** Deletes all but the newest backups, and the files that no backup needs. Returns the deleted ids. */
    @SuppressWarnings("try") // the resource is only held, as a lock
    public List<String> prune(int keep) throws IOException {
        List<String> unused = select(store, null);
        try (Closeable lock = store.lock()) {
            return prune(keep, null);
        }
    }

    /**
     * Deletes old backups; the caller must hold the lock. Manifests are deleted first, so an interruption leaves only
     * unused files.
     *
     * @param keep the number of intact backups to keep; 0 keeps all
     * @param series the series to prune, or null for all. Other series are kept, so that a server that has lost its
     *     data does not push out the backups that still have it.
     * @throws IOException if a manifest cannot be read, since the files that it needs are then unknown
     */
    List<String> prune(int keep, @Nullable String series) throws IOException {
        Map<String, Long> stored = store.list(BackupPiece.PREFIX);
        Set<String> unneeded = new HashSet<>(stored.keySet());
        unneeded.removeIf(name -> !BackupPiece.isName(name));
        List<String> marked = CorruptPieces.marked(stored.keySet());
        marked.forEach(stored::remove);
        List<String> expired = new ArrayList<>();
        int count = 0;
        for (String id : BackupManifest.ids(store)) {
            BackupManifest manifest = BackupManifest.read(store, id);
            boolean isOfSeries = series == null || manifest.series().equals(series);
            if (isOfSeries && keep > 0 && count >= keep) {
                expired.add(id);
            } else {
                count += isOfSeries && manifest.isIntact(stored) ? 1 : 0;
                manifest.pieces().forEach(piece -> unneeded.remove(piece.name()));
            }
        }
        for (String name : marked) {
            if (unneeded.contains(name)) {
                unneeded.add(name + CorruptPieces.MARKER_SUFFIX);
            }
        }
        store.delete(expired.stream().map(BackupManifest::name).toList());
        store.delete(unneeded);
        return expired;
    }
}
