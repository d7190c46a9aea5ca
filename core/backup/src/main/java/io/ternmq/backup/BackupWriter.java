package io.ternmq.backup;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.BackupAdmin.BackupProgress;
import io.ternmq.admin.BackupAdmin.BackupStatus;
import io.ternmq.admin.BackupAdmin.BackupSummary;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.backup.BackupManifest.ShardImage;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Takes one backup. For each shard, copies the data that the backup store does not have yet. The manifest is written
 * last. Until then the store's other backups are untouched. Not thread-safe; blocks on the server and the store.
 */
public final class BackupWriter {
    private static final long REPORT_MS = TimeUnit.MINUTES.toMillis(1);

    private final ServerAdmin source;
    private final BackupStore store;
    private final BackupPacer pacer;
    private final Consumer<BackupProgress> progress;
    private final List<Runnable> confirmations = new ArrayList<>();
    private boolean mayAddHistory;
    private boolean isServersOwn;
    private boolean isRecorded = true;
    private boolean acceptsReports;
    private long reportedMs;

    /**
     * The outcome.
     *
     * @param pruned the ids of the backups that were deleted
     * @param warning what failed after the backup was complete
     */
    public record Result(
            BackupSummary backup,
            List<String> pruned,
            @Nullable String warning) {}

    public BackupWriter(ServerAdmin source, BackupStore store, BackupPacer pacer, Consumer<BackupProgress> progress) {
        this.source = source;
        this.store = store;
        this.pacer = pacer;
        this.progress = progress;
    }

    /** Allows the backup although the store holds only backups of other servers. */
    public BackupWriter addingHistory(boolean isAllowed) {
        mayAddHistory = isAllowed;
        return this;
    }

    /** Marks the backup as one that the server runs itself, so that the lock of its earlier ones does not block it. */
    BackupWriter asServer() {
        isServersOwn = true;
        return this;
    }

    /** Keeps the server from recording the backup, because it is deleted once it has seeded a standby. */
    public BackupWriter unrecorded() {
        isRecorded = false;
        return this;
    }

    /**
     * Writes the backup, prunes older ones of the same series, and records it, or its failure, in the server.
     *
     * @param keep 0 for all
     * @throws AdminException if the server rejects the caller or stays unavailable
     */
    public Result run(int keep) throws IOException {
        // Called first, so that an engine without backup support fails before any file is created.
        acceptsReports = source.backups().status().history() != null && isRecorded;
        confirmations.clear();
        report(null);
        try {
            Result result = write(keep);
            if (result.warning() != null) {
                report("backup " + result.backup().id() + " exists, but " + result.warning());
            }
            return result;
        } catch (IOException | RuntimeException e) {
            report(reason(e));
            throw e;
        }
    }

    public static String reason(Exception failure) {
        return failure instanceof InterruptedIOException
                ? "it was stopped"
                : Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }

    private void report(@Nullable String failure) {
        reportedMs = pacer.nowMs();
        try {
            if (acceptsReports) {
                source.backups().report(store.location(), failure);
            }
        } catch (RuntimeException unreachable) {
            // The backup must go on, or fail with its own reason. The server notices when the reports stop.
        }
    }

    private void onProgress(BackupProgress now) {
        if (Math.abs(pacer.nowMs() - reportedMs) >= REPORT_MS) {
            report(null);
        }
        progress.accept(now);
    }

    /** An older server tells its cluster id only with a pin. */
    private BackupHistory history() {
        BackupStatus status = source.backups().status();
        String restoreId = Objects.requireNonNullElse(status.restoreId(), "");
        if (status.history() != null) {
            return new BackupHistory(BackupHistory.clusterIdOf(status.history()), restoreId);
        }
        BackupAdmin.PinnedLog log = source.backups().pin();
        source.backups().release(log.pin());
        return new BackupHistory(log.logId(), restoreId);
    }

    private BackupAdmin.@Nullable Site site() {
        try {
            // The oldest servers would not even reject the request.
            return source.backups().status().history() == null
                    ? null
                    : source.backups().site();
        } catch (AdminException e) {
            if (e.isUnsupported()) {
                return null;
            }
            throw e;
        }
    }

    @SuppressWarnings("try") // the resource is only held, as a lock
    private Result write(int keep) throws IOException {
        BackupHistory history = history(); // only now, because a cluster chooses it at its first report
        try (Closeable lock = store.lock(new SiteClaim(store, site(), isServersOwn ? history.name() : null))) {
            List<String> warnings = new ArrayList<>();
            BackupManifest manifest = copy(history, warnings);
            if (!manifest.history().equals(history) || !history().equals(history)) {
                throw new IOException("the server's data was replaced during the backup; take it again");
            }
            Map<String, Long> stored = store.list(BackupPiece.PREFIX);
            Optional<BackupPiece> lost =
                    manifest.pieces().filter(piece -> !piece.isIn(stored)).findFirst();
            if (lost.isPresent()) {
                throw new IOException(lost.get().name() + " was deleted during the backup");
            }
            AccessKeyCopy.write(source.backups(), store, manifest.keyFingerprint());
            manifest.write(store);
            return finish(manifest, keep, warnings);
        }
    }

    private BackupManifest copy(BackupHistory history, List<String> warnings) throws IOException {
        List<String> brokers = source.shards();
        List<String> ids = BackupManifest.ids(store);
        BackupManifest previous = previous(ids, history, brokers.size());
        Map<String, Long> stored = store.list(BackupPiece.PREFIX);
        var corrupt = new CorruptPieces(store, previous);
        corrupt.exclude(stored, pacer);
        List<ShardBackup> shards = IntStream.range(0, brokers.size())
                .mapToObj(number -> new ShardBackup(
                        source.shard(brokers.get(number)).backups(), number, store, stored, pacer, previous))
                .toList();
        List<ShardImage> images = copyShards(shards);
        boolean continues = shards.stream().allMatch(ShardBackup::continuesPrevious);
        // The metadata shard's image might name partitions in a shard that this backup lacks.
        if (source.shards().size() != brokers.size()) {
            throw new IOException("a shard was added during the backup; repeat the backup");
        }
        warnings.addAll(corrupt.settle(stored));
        long timeMs = BackupManifest.timeMs(images);
        String id = BackupManifest.newId(timeMs, ids.isEmpty() ? null : ids.get(0));
        return new BackupManifest(
                id,
                previous != null && continues ? previous.series() : id,
                history.restoreId(),
                shards.get(0).keyFingerprint(),
                shards.stream().mapToLong(ShardBackup::copiedBytes).sum(),
                images);
    }

    private List<ShardImage> copyShards(List<ShardBackup> shards) throws IOException {
        int count = shards.size();
        ShardImage[] images = new ShardImage[count];
        // Back up the metadata shard last. The other shards copy their topics from it, so its backup must not be older
        // than theirs.
        for (int number = count - 1; number >= 0; number--) {
            images[number] = shards.get(number).copy(listener(count - number, count));
        }
        // It may have committed transactions whose records the other shards stored after they were pinned.
        if (shards.get(0).coordinatesTransactions()) {
            for (int number = count - 1; number > 0; number--) {
                images[number] = shards.get(number).extend(images[number], listener(count, count));
            }
        }
        IntStream.range(0, count)
                .forEach(number -> confirmations.add(() -> shards.get(number).confirm(images[number])));
        return List.of(images);
    }

    private ShardBackup.Listener listener(int step, int count) {
        return (done, total) -> onProgress(new BackupProgress(step, count, done, total));
    }

    /**
     * Returns the history's newest readable backup, unless it has more shards.
     *
     * @throws IOException if the store belongs to another server. A server that has lost its disk would otherwise bury
     *     the backups of its data under empty ones.
     */
    private @Nullable BackupManifest previous(List<String> ids, BackupHistory history, int shardCount)
            throws IOException {
        Set<BackupHistory> others = new LinkedHashSet<>(); // the error names the newest
        for (String id : ids) {
            try {
                BackupManifest manifest = BackupManifest.read(store, id);
                if (manifest.history().equals(history)) {
                    return manifest.shards().size() <= shardCount ? manifest : null;
                }
                others.add(manifest.history());
            } catch (IOException unreadable) {
                // skip this backup; pruning deletes or reports the unreadable manifest
            }
        }
        if (!mayAddHistory && !others.isEmpty() && others.stream().noneMatch(history::mayDescendFrom)) {
            throw new IOException(store.location()
                    + " holds the backups of another server, or of data that this server has lost (history "
                    + others.iterator().next().name() + ", not " + history.name()
                    + "). Restore them, choose another destination, or run"
                    + " 'tern backup DEST --add-history' once");
        }
        return null;
    }

    private Result finish(BackupManifest manifest, int keep, List<String> warnings) {
        BackupSummary summary = manifest.summary(store, false);
        List<String> pruned = List.of();
        try {
            // Prune nothing after a corrupt backup, because older backups may still have the intact data.
            pruned = new BackupCatalog(store)
                    .pruneLocked(
                            summary.corrupt() || keep == 0 ? Integer.MAX_VALUE : keep,
                            other -> other.series().equals(manifest.series()));
        } catch (IOException e) {
            warnings.add("old backups were not pruned: " + e.getMessage());
        }
        if (summary.corrupt()) {
            warnings.add("the log has corrupt or missing ranges, which were copied as they are; no backup was pruned");
        }
        try {
            if (isRecorded) {
                source.backups().complete(summary);
                confirmations.forEach(Runnable::run);
            }
        } catch (RuntimeException e) {
            warnings.add("the server has not recorded the backup: " + e.getMessage());
        }
        return new Result(summary, pruned, warnings.isEmpty() ? null : String.join("; ", warnings));
    }
}
