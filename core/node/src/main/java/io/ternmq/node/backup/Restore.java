package io.ternmq.node.backup;

import io.ternmq.admin.BackupAdmin.BackupSummary;
import io.ternmq.broker.account.Authentication;
import io.ternmq.log.CommitLog;
import io.ternmq.log.DataFormat;
import io.ternmq.log.LogAssembler;
import io.ternmq.log.LogFailedException;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import io.ternmq.node.backup.BackupManifest.ShardImage;
import io.ternmq.node.backup.BackupManifest.StoredBase;
import io.ternmq.protocol.BufferAccess;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.OfflineSettings;
import io.ternmq.shard.RetentionHold;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.ShardSettings;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Restores a backup into a data directory. A marker file exists until the restore is complete, and prevents the
 * directory from being opened. Not thread-safe.
 */
public final class Restore {
    /** The time limit that restores the whole backup. */
    public static final long EVERYTHING = Long.MAX_VALUE;

    static final String MARKER = DataFormat.RESTORING;

    /**
     * The setting that holds the restore id, a random value that each restore writes into the logs. A restored log
     * equals the original up to the restore point, so only this id distinguishes backups of the two logs.
     */
    static final SettingKey ID = new SettingKey(SettingKey.BACKUP, "restore-id");

    private static final String SHARD = "shard-0";
    private static final String SHARDS = "shards";
    private static final String KEY = "access.key";

    /** A data directory that contains only this entry counts as empty, because a freshly formatted volume has it. */
    private static final String LOST_AND_FOUND = "lost+found";

    private final BackupStore store;
    private final BackupManifest manifest;
    private final long untilMs;
    private long doneBytes;

    /**
     * How to restore.
     *
     * @param key the key that encrypts secrets, which is written to the directory; empty for none
     * @param holdUntilMs retention deletes nothing before this time
     * @param progress receives the number of bytes written so far
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Options(byte[] key, long holdUntilMs, EpochClock clock, LongConsumer progress) {}

    private Restore(BackupStore store, BackupManifest manifest, long untilMs) {
        this.store = store;
        this.manifest = manifest;
        this.untilMs = untilMs;
    }

    /**
     * Selects the backup with the given id. Without an id, selects the oldest backup that covers {@code untilMs}, or
     * the newest backup if there is no time limit.
     *
     * @param untilMs data stored after this time is left out; {@link #EVERYTHING} for no limit
     * @throws IOException if no backup fits; the message says which times can be restored
     */
    public static Restore of(BackupStore store, @Nullable String id, long untilMs) throws IOException {
        List<String> ids = BackupCatalog.select(store, id);
        if (untilMs == EVERYTHING) {
            return new Restore(store, BackupManifest.read(store, ids.get(0)), untilMs);
        }
        long newestMs = Long.MIN_VALUE;
        List<String> unreadable = new ArrayList<>();
        for (int i = ids.size() - 1; i >= 0; i--) {
            try {
                BackupManifest manifest = BackupManifest.read(store, ids.get(i));
                if (manifest.earliestMs() <= untilMs && untilMs <= manifest.timeMs()) {
                    return new Restore(store, manifest, untilMs);
                }
                newestMs = Math.max(newestMs, manifest.timeMs());
            } catch (IOException e) {
                unreadable.add("; " + e.getMessage());
            }
        }
        String expected = untilMs > newestMs && unreadable.isEmpty()
                ? "at most " + Instant.ofEpochMilli(newestMs) + ", the time of the last backup; if the server still"
                        + " runs, take another backup first"
                : "a time that a backup covers, as 'tern backup list' shows" + String.join("", unreadable);
        throw new IOException("time: " + Instant.ofEpochMilli(untilMs) + " (expected: " + expected + ")");
    }

    public BackupSummary backup() {
        return manifest.summary(store);
    }

    /** Returns true if the backup's secrets were encrypted with this key, or if the backup has no secrets. */
    public boolean fits(byte[] key) {
        return manifest.keyFingerprint().isEmpty()
                || manifest.keyFingerprint().equals(Authentication.keyFingerprint(key));
    }

    /**
     * Writes the data directory, and opens each log once.
     *
     * @param data missing, empty, or left by a restore that did not finish
     * @return the corruption that was found, which the backed-up log already had
     */
    @SuppressWarnings("try") // the resource is only held, as a lock
    public List<String> into(Path data, Options options) throws IOException {
        boolean isRepeat = Files.exists(data.resolve(MARKER));
        requireEmpty(data, isRepeat ? Set.of(MARKER, SHARD, SHARDS, KEY, LOST_AND_FOUND) : Set.of(LOST_AND_FOUND));
        LogDirectory root = DiskDirectory.open(data);
        try (Closeable lock = root.lock(MARKER)) {
            if (isRepeat) {
                deleteTree(data.resolve(SHARD));
                deleteTree(data.resolve(SHARDS));
            }
            return write(root, options);
        }
    }

    private static void requireEmpty(Path data, Set<String> allowed) throws IOException {
        if (!Files.exists(data)) {
            return;
        }
        if (!Files.isDirectory(data)) {
            throw new IOException(data + ": a file (expected: a new or empty directory)");
        }
        try (Stream<Path> files = Files.list(data)) {
            Optional<String> other = files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> !allowed.contains(name))
                    .findFirst();
            if (other.isPresent()) {
                throw new IOException(data + ": contains " + other.get()
                        + " (expected: a new or empty directory, since a restore never overwrites data)");
            }
        }
    }

    private static void deleteTree(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (Stream<Path> all = Files.walk(tree)) {
                for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }

    /** Writes the restored files. The marker of an incomplete restore must already exist, and is deleted at the end. */
    List<String> write(LogDirectory root, Options options) throws IOException {
        BufferAccess.open();
        root.fsync();
        List<String> corruption = new ArrayList<>();
        for (int number = 0; number < manifest.shards().size(); number++) {
            LogDirectory node = number == 0 ? root : root.child(SHARDS).child(Integer.toString(number));
            assemble(manifest.shards().get(number), node.child(SHARD), options.progress);
            String prefix = "shard " + number + ": ";
            open(node.child(SHARD), options, problem -> corruption.add(prefix + problem));
        }
        if (options.key.length > 0) {
            try (StorageFile file = root.open(KEY, OpenMode.CREATE)) {
                String text = Base64.getEncoder().encodeToString(options.key) + "\n";
                file.write(StandardCharsets.US_ASCII.encode(text), 0);
                file.fsync();
            }
        }
        root.fsync();
        root.delete(MARKER);
        root.fsync();
        return corruption;
    }

    private void assemble(ShardImage shard, LogDirectory directory, LongConsumer progress) throws IOException {
        StoredBase base = shard.baseFor(untilMs);
        try (var files = new LogAssembler(directory, untilMs)) {
            if (base.position() > 0) {
                files.beginCheckpoint(base.position());
            }
            for (BackupPiece piece : base.pieces()) {
                files.appendCheckpoint(piece.read(store));
            }
            for (BackupPiece piece : shard.log()) {
                if (piece.end() > base.startPosition()) {
                    if (!files.appendEntries(
                            shard.logId(), piece.position(), piece.read(store), piece.beginsSegment())) {
                        break;
                    }
                    doneBytes += piece.bytes();
                    progress.accept(doneBytes);
                }
            }
            files.finish(shard.logId());
        }
    }

    /** Builds the indexes and a checkpoint, so that the first start is quick and a log that cannot open fails here. */
    private static void open(LogDirectory directory, Options options, Consumer<String> corruption) throws IOException {
        LogSettings defaults = LogSettings.defaults();
        LogSettings settings = defaults.withSizes(defaults.segmentBytes(), 0, defaults.entryBytes())
                .withScrub(0)
                .withoutBackgroundThread(defaults.newLogId());
        ShardListener listener = new ShardListener() {
            @Override
            public void onCorruption(long position, long bytes, String reason) {
                corruption.accept(bytes + " bytes at position " + position + ": " + reason);
            }
        };
        try (ShardLog opened = ShardLog.open(
                ShardSettings.of(settings, ShardSettings.Flush.SYNC), directory, options.clock, listener)) {
            CommitLog log = opened.log();
            if (log.readOnlyReason() != null) {
                corruption.accept(log.readOnlyReason());
            } else {
                boolean unused = log.checkpointNow(log.lastTimeMs());
                OfflineSettings.put(log, ID, UUID.randomUUID().toString());
                RetentionHold.append(log, options.holdUntilMs);
            }
        } catch (LogFailedException | UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
