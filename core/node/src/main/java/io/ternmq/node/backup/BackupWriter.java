package io.ternmq.node.backup;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.BackupAdmin.BackupProgress;
import io.ternmq.admin.BackupAdmin.BackupStatus;
import io.ternmq.admin.BackupAdmin.BackupSummary;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.node.backup.BackupManifest.ShardImage;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes one backup. For each shard, copies the data that the backup store does not have yet. The manifest is written
 * last. Until then the store's other backups are untouched. Not thread-safe; blocks on the server and the store.
 */
public final class BackupWriter {
    private final ServerAdmin source;
    private final BackupStore store;
    private final BackupPacer pacer;
    private final Consumer<BackupProgress> progress;
    private final List<Runnable> confirmations = new ArrayList<>();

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

    /**
     * Writes the backup, prunes older ones of the same series, and records it in the server.
     *
     * @param keep 0 for all
     * @throws AdminException if the server rejects the caller or stays unavailable
     */
    @SuppressWarnings("try") // the resource is only held, as a lock
    public Result run(int keep) throws IOException {
        // Called first, so that an engine without backup support fails before any file is created.
        BackupStatus status = source.backups().status();
        confirmations.clear();
        try (Closeable lock = store.lock()) {
            List<String> warnings = new ArrayList<>();
            BackupManifest manifest = copy(Objects.requireNonNullElse(status.restoreId(), ""), warnings);
            Map<String, Long> stored = store.list(BackupPiece.PREFIX);
            Optional<BackupPiece> lost =
                    manifest.pieces().filter(piece -> !piece.isIn(stored)).findFirst();
            if (lost.isPresent()) {
                throw new IOException(lost.get().name() + " was deleted during the backup");
            }
            manifest.write(store);
            return finish(manifest, keep, warnings);
        }
    }

    private BackupManifest copy(String restoreId, List<String> warnings) throws IOException {
        List<String> brokers = source.shards();
        List<String> ids = BackupManifest.ids(store);
        BackupManifest previous = previous(ids, restoreId, brokers.size());
        Map<String, Long> stored = store.list(BackupPiece.PREFIX);
        var corrupt = new CorruptPieces(store, previous);
        corrupt.exclude(stored, pacer);
        ShardImage[] images = new ShardImage[brokers.size()];
        boolean continues = true;
        long copiedBytes = 0;
        String keyFingerprint = "";
        // Back up the metadata shard last. The other shards copy their topics from it, so its backup must not be older
        // than theirs.
        for (int number = images.length - 1; number >= 0; number--) {
            int step = images.length - number;
            var shard = new ShardBackup(
                    source.shard(brokers.get(number)).backups(), number, store, stored, pacer, previous);
            images[number] =
                    shard.copy((done, total) -> progress.accept(new BackupProgress(step, images.length, done, total)));
            ShardImage image = images[number];
            confirmations.add(() -> shard.confirm(image));
            continues &= shard.continuesPrevious();
            copiedBytes += shard.copiedBytes();
            keyFingerprint = shard.keyFingerprint();
        }
        warnings.addAll(corrupt.settle(stored));
        long timeMs = Stream.of(images).mapToLong(ShardImage::timeMs).min().orElseThrow();
        String id = BackupManifest.newId(timeMs, ids.isEmpty() ? null : ids.get(0));
        return new BackupManifest(
                id,
                previous != null && continues ? previous.series() : id,
                restoreId,
                keyFingerprint,
                copiedBytes,
                List.of(images));
    }

    /**
     * Returns the newest readable backup, if it has the same number of shards. Skips backups with a different restore
     * id. This keeps the backups of a restored server separate from those of the original server, so that neither
     * server prunes the other's backups.
     */
    private @Nullable BackupManifest previous(List<String> ids, String restoreId, int shardCount) {
        for (String id : ids) {
            try {
                BackupManifest manifest = BackupManifest.read(store, id);
                if (manifest.restoreId().equals(restoreId)) {
                    return manifest.shards().size() == shardCount ? manifest : null;
                }
            } catch (IOException unreadable) {
                // skip this backup; pruning reports the unreadable manifest
            }
        }
        return null;
    }

    private Result finish(BackupManifest manifest, int keep, List<String> warnings) {
        BackupSummary summary = manifest.summary(store);
        List<String> pruned = List.of();
        try {
            // Prune nothing after a corrupt backup, because older backups may still have the intact data.
            pruned = new BackupCatalog(store).prune(summary.corrupt() ? 0 : keep, manifest.series());
        } catch (IOException e) {
            warnings.add("old backups were not pruned: " + e.getMessage());
        }
        if (summary.corrupt()) {
            warnings.add("the log has corrupt or missing ranges, which were copied as they are; no backup was pruned");
        }
        try {
            source.backups().complete(summary);
            confirmations.forEach(Runnable::run);
        } catch (RuntimeException e) {
            warnings.add("the server has not recorded the backup: " + e.getMessage());
        }
        return new Result(summary, pruned, warnings.isEmpty() ? null : String.join("; ", warnings));
    }
}
