package io.ternmq.backup;

import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.BackupAdmin.BackupSummary;
import io.ternmq.backup.BackupManifest.ShardImage;
import io.ternmq.backup.BackupManifest.StoredBase;
import io.ternmq.broker.account.Account;
import io.ternmq.broker.account.AccountRecords;
import io.ternmq.broker.account.Authentication;
import io.ternmq.broker.account.Revocations;
import io.ternmq.log.CommitLog;
import io.ternmq.log.DataFormat;
import io.ternmq.log.LogSettings;
import io.ternmq.log.entry.EntryRepair;
import io.ternmq.log.fault.LogFailedException;
import io.ternmq.log.recovery.LogAssembler;
import io.ternmq.log.storage.DirectoryOwner;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import io.ternmq.protocol.BufferAccess;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.PartitionEpochs;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.catalog.AddedShard;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.timer.TimerKey;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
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

    /** A cut that is later than the restore point by more than this causes a warning. */
    private static final long LATE_MS_MAX = 500;

    public static final String SHARD = "shard-0";
    public static final String SHARDS = "shards";
    private static final String KEY = "access.key";

    /** A data directory that contains only this entry counts as empty, because a freshly formatted volume has it. */
    private static final String LOST_AND_FOUND = "lost+found";

    /** What a restore that did not finish may have left. */
    private static final Set<String> UNFINISHED =
            Set.of(MARKER, SHARD, SHARDS, KEY, DataFormat.FILE, DataFormat.TEMPORARY, LOST_AND_FOUND);

    private final BackupStore store;
    private final BackupManifest manifest;
    private final RestorePoint point;
    private final BackupHistory history;
    private final Set<String> warnings;
    /** By shard number; filled as the shards are restored. */
    private final List<Catalog> catalogs = new ArrayList<>();

    private boolean isSalvage;
    private boolean keepsSchedules = true;
    private boolean hasSilence;
    /** Null unless the metadata shard is damaged. */
    private @Nullable LostTopics metadataLosses;

    private CommitDecisions decisions = CommitDecisions.NONE;
    /** Why the restore ends before the last round of a continuous backup; null if it does not. */
    private @Nullable String lostRounds;

    private boolean hasReadDamage;
    private long doneBytes;
    private int shardCount;

    /**
     * How to restore.
     *
     * @param key the key that encrypts secrets, which is written to the directory; empty for none
     * @param holdUntilMs retention deletes nothing before this time
     * @param progress receives the number of bytes written so far
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Options(byte[] key, long holdUntilMs, EpochClock clock, LongConsumer progress) {}

    /**
     * What to restore.
     *
     * @param history needed if the store has several and {@code backup} is null
     * @param backup an id; null for the oldest backup that covers {@code untilMs}, or the newest without a time limit
     * @param untilMs data stored after this time is left out; {@link #EVERYTHING} for no limit
     * @param isLogTime whether {@code untilMs} is a timestamp of the log rather than a time of a correct clock
     * @param nowMs the time of that clock, which exposes a backup of a server whose clock was ahead
     */
    public record Request(
            @Nullable String history, @Nullable String backup, long untilMs, boolean isLogTime, long nowMs) {}

    /** Where a log is cut: at a log time, but not before a position. */
    private record End(long untilMs, long requiredPosition) {}

    interface Step {
        void run() throws IOException;
    }

    private Restore(BackupStore store, RestorePoint point) {
        this.store = store;
        this.point = point;
        this.manifest = point.manifest();
        this.shardCount = point.usedShardCount();
        this.history = manifest.history().onTimeline(point.nextTimeline());
        this.warnings = new LinkedHashSet<>(point.warnings());
    }

    /** @throws IOException if no backup fits, or the request is ambiguous; the message says what can be restored */
    public static Restore of(BackupStore store, Request request) throws IOException {
        if (request.backup() != null) {
            return new Restore(store, RestorePoint.select(store, request));
        }
        RoundsAsBackup withRounds = RoundsAsBackup.of(store, request.history());
        var restore = new Restore(withRounds, RestorePoint.select(withRounds, request));
        if (request.untilMs() == EVERYTHING) {
            RoundsAsBackup.Gap gap = withRounds.gap(restore.manifest.history().name());
            restore.lostRounds = gap == null ? null : gap.reason();
        }
        return restore;
    }

    /** Like {@link #of(BackupStore, Request)}, for a store with one history. */
    public static Restore of(BackupStore store, @Nullable String id, long untilMs) throws IOException {
        return of(store, new Request(null, id, untilMs, false, Long.MAX_VALUE));
    }

    /** Sets whether to go on without the data that is corrupt or missing, rather than fail. */
    public Restore salvaging(boolean isAllowed) {
        isSalvage = isAllowed;
        return this;
    }

    /** Leaves out the cron schedules, so that opening the directory adds no messages. */
    public Restore withoutSchedules() {
        keepsSchedules = false;
        return this;
    }

    public BackupSummary backup() {
        return manifest.summary(store, false);
    }

    /** Identifies the key that the backup's secrets need; empty if it has none. */
    public String keyFingerprint() {
        return manifest.keyFingerprint();
    }

    /** Returns the number of shards at the restore point. It is final once {@link #into} has returned. */
    public int shardCount() {
        return shardCount;
    }

    /** Returns the name of the history that begins with this restore. */
    public String newHistory() {
        return history.name();
    }

    /** Returns the problems so far that have cost no data. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Returns whether the restored server has the silence {@link BackupAdmin#RESTORE_SILENCE}. */
    public boolean hasSilencedAlerts() {
        return hasSilence;
    }

    /** Returns the directory of a restored shard, which has the layout of a data directory with one shard. */
    public static Path shardDirectory(Path data, int number) {
        return number == 0 ? data : data.resolve(SHARDS).resolve(Integer.toString(number));
    }

    /** Returns the key for secrets that an encrypted backup includes; empty if it has none. */
    public byte[] includedKey() throws IOException {
        return AccessKeyCopy.read(store, manifest.keyFingerprint());
    }

    /** Describes each restored user with its credentials, sorted by name. Call after {@link #into}. */
    public List<String> users() {
        StateTable table = catalogs.get(0).table();
        Map<String, List<String>> tokens = new HashMap<>();
        table.all(AccountRecords.TOKENS).forEach((key, token) -> {
            if (!Revocations.isRevocation(key)) {
                tokens.computeIfAbsent(token.user(), user -> new ArrayList<>()).add("token " + token.id());
            }
        });
        return table.all(AccountRecords.USERS).values().stream()
                .sorted(Comparator.comparing(Account::name))
                .map(user -> describe(user, tokens.getOrDefault(user.name(), List.of())))
                .toList();
    }

    private static String describe(Account user, List<String> tokens) {
        Stream<String> own = Stream.of(
                user.role().label(),
                user.enabled() ? "" : "disabled",
                user.passwordHash() == null ? "" : "password",
                user.sealedSecret() == null ? "" : "secret",
                user.scram().isEmpty() ? "" : "SCRAM");
        return user.name()
                + Stream.concat(own, tokens.stream().sorted())
                        .filter(part -> !part.isEmpty())
                        .collect(Collectors.joining(", ", " (", ")"));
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
     * @return what is missing; empty unless {@link #salvaging}
     */
    @SuppressWarnings("try") // the resource is only held, as a lock
    public List<String> into(Path data, Options options) throws IOException {
        boolean isRepeat = Files.exists(data.resolve(MARKER));
        requireEmpty(data, isRepeat ? UNFINISHED : Set.of(LOST_AND_FOUND));
        DirectoryOwner owner = DirectoryOwner.of(data);
        LogDirectory root = DiskDirectory.open(data);
        try (Closeable lock = root.lock(MARKER)) {
            if (isRepeat) {
                deleteTree(data.resolve(SHARD));
                deleteTree(data.resolve(SHARDS));
                root.delete(DataFormat.FILE);
            }
            return write(root, options, () -> {
                // The restore has written records that versions before 0.5 cannot read.
                DataFormat.raise(data, FeatureLevel.OLDEST_SERVED);
                for (Catalog catalog : catalogs) {
                    DataFormat.raise(data, catalog.featureLevel());
                }
                owner.takeAll();
            });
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

    /** Deletes a directory with all its content, if it exists. */
    public static void deleteTree(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (Stream<Path> all = Files.walk(tree)) {
                for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }

    /** Writes the restored files. The marker of an incomplete restore must already exist, and is deleted at the end. */
    List<String> write(LogDirectory root, Options options, Step beforeEnd) throws IOException {
        BufferAccess.open();
        root.fsync();
        List<String> missing = new ArrayList<>();
        if (lostRounds != null) {
            requireSalvage(lostRounds);
            missing.add("everything after " + backup().time() + ", because " + lostRounds);
        }
        List<ConsistentCut> cuts = new ArrayList<>();
        long decisionsEnd = 0;
        for (int number = 0; number < manifest.shards().size(); number++) {
            ShardImage shard = manifest.shards().get(number);
            cuts.add(new ConsistentCut(shard, point.logTimesMs().get(number), piece -> readLog(piece, shard.logId())));
            decisionsEnd = Math.max(decisionsEnd, cuts.get(number).decisionsEnd());
        }
        for (int number = 0; number < shardCount; number++) {
            LogDirectory node = number == 0 ? root : root.child(SHARDS).child(Integer.toString(number));
            long untilMs = point.logTimesMs().get(number);
            var end = new End(
                    untilMs, number == 0 ? decisionsEnd : cuts.get(number).requiredEnd(decisions));
            boolean isDamaged =
                    assemble(manifest.shards().get(number), untilMs, end, node.child(SHARD), options.progress);
            for (String loss : open(number, node.child(SHARD), options, isDamaged)) {
                missing.add("shard " + number + ": " + loss);
            }
        }
        if ((hasReadDamage || !missing.isEmpty())
                && (decisions.hasProducers() || manifest.shards().stream().anyMatch(ShardImage::isExtended))) {
            missing.add(
                    "possibly a part of each Kafka transaction that was open in a damaged range; the rest of it can be committed");
        }
        if (options.key.length > 0) {
            try (StorageFile file = root.open(KEY, OpenMode.CREATE)) {
                String text = Base64.getEncoder().encodeToString(options.key) + "\n";
                file.write(StandardCharsets.US_ASCII.encode(text), 0);
                file.fsync();
            }
        }
        beforeEnd.run();
        root.fsync();
        root.delete(MARKER);
        root.fsync();
        return missing;
    }

    /** Opens a log that {@link #seed} has written. */
    public interface LogOpener {
        ShardLog open(Path directory, long logId) throws IOException;
    }

    /** Writes the logs of the whole backup for a standby. Unlike {@link #into}, it adds no record to them. */
    public void seed(Path data, LogOpener opener, LongConsumer progress) throws IOException {
        for (int number = 0; number < manifest.shards().size(); number++) {
            ShardImage shard = manifest.shards().get(number);
            var cut = new ConsistentCut(shard, EVERYTHING, piece -> readLog(piece, shard.logId()));
            var end = new End(EVERYTHING, number == 0 ? 0 : cut.requiredEnd(decisions));
            Path directory = logDirectory(data, number);
            boolean isDamaged = assemble(shard, EVERYTHING, end, DiskDirectory.open(directory), progress);
            try (ShardLog opened = opener.open(directory, shard.logId())) {
                CommitLog log = opened.log();
                if (isDamaged || log.corruptionCount() > 0 || log.readOnlyReason() != null) {
                    throw new IOException("backup " + manifest.id() + " lacks a part of the log of shard " + number);
                }
                decisions = number == 0 ? CommitDecisions.of(opened) : decisions;
                var _ = log.checkpointNow(log.lastTimeMs());
            }
        }
    }

    public static Path logDirectory(Path data, int number) {
        return shardDirectory(data, number).resolve(SHARD);
    }

    /**
     * The delayed messages of a topic that were cancelled after the restore point.
     *
     * @param contains tests a message id and a due time
     * @param knownUntil later cancellations are in no backup
     */
    public record Cancellations(BiPredicate<String, Long> contains, Instant knownUntil) {}

    /**
     * Reads a topic's cancellations from the newest backup that also covers the restore point. Call after {@link #into}.
     *
     * @param scratch a new directory, which holds one shard's log at a time
     */
    public Cancellations cancellations(String topic, Path scratch) throws IOException {
        BackupManifest later = point.newestCovering(store, warnings::add);
        Set<TimerKey> keys = new HashSet<>();
        for (int number = 0; number < catalogs.size(); number++) {
            ShardImage shard = later.shards().get(number);
            Topic timers = catalogs.get(number).topic(Names.TIMER_TOPIC);
            long afterMs = point.logTimeMs(number);
            if (timers != null && shard.timeMs() > afterMs) {
                LogDirectory directory = DiskDirectory.open(scratch);
                if (assemble(shard, afterMs, new End(EVERYTHING, 0), directory, bytes -> {})) {
                    warnings.add(
                            "Backup " + later.id() + " is damaged, and may lack cancellations of delayed messages");
                }
                keys.addAll(new CancellationScan(topic, timers, afterMs).run(directory, shard.logId()));
                deleteTree(scratch);
            }
        }
        return new Cancellations(
                (id, dueMs) -> keys.contains(new TimerKey(topic, id, dueMs)), Instant.ofEpochMilli(later.timeMs()));
    }

    /** Writes a log that covers the log times from {@code fromMs} to its end. Returns whether it is corrupt. */
    private boolean assemble(ShardImage shard, long fromMs, End end, LogDirectory directory, LongConsumer progress)
            throws IOException {
        StoredBase base = intactBase(shard, fromMs);
        boolean isDamaged = false;
        long limit = Math.max(shard.extensionPosition(), end.requiredPosition);
        try (var files = new LogAssembler(directory, end.untilMs, end.requiredPosition)) {
            if (base.position() > 0) {
                files.beginCheckpoint(base.position());
            }
            for (BackupPiece piece : base.pieces()) {
                files.appendCheckpoint(piece.read(store));
            }
            for (BackupPiece piece : shard.log()) {
                if (!base.deleted().covers(piece.position(), piece.end()) && piece.position() < limit) {
                    byte[] bytes = readLog(piece, shard.logId());
                    isDamaged |= piece.isCorrupt() || (isSalvage && !piece.matches(bytes));
                    if (piece.end() > limit) {
                        bytes = Arrays.copyOf(bytes, (int) (limit - piece.position()));
                    }
                    if (!files.appendEntries(shard.logId(), piece.position(), bytes, piece.beginsSegment())) {
                        break;
                    }
                    doneBytes += piece.bytes();
                    progress.accept(doneBytes);
                }
            }
            files.finish(shard.logId());
        }
        return isDamaged;
    }

    /** Returns the newest usable base whose checkpoint is intact. An older one only makes the replay longer. */
    private StoredBase intactBase(ShardImage shard, long untilMs) throws IOException {
        StoredBase newest = shard.baseFor(untilMs);
        List<String> problems = new ArrayList<>();
        for (int i = shard.bases().indexOf(newest); i >= 0; i--) {
            StoredBase base = shard.bases().get(i);
            try {
                for (BackupPiece piece : base.pieces()) {
                    var _ = piece.read(store);
                }
                problems.forEach(
                        problem -> warnings.add(problem + "; an older checkpoint was used, and nothing is lost"));
                return base;
            } catch (CorruptFileException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        }
        throw new IOException(String.join(", ", problems)
                + ", and the backup has no other checkpoint for this time. Choose another backup with --backup");
    }

    private byte[] readLog(BackupPiece piece, long logId) throws IOException {
        if (piece.isCorrupt()) {
            requireSalvage("The server's log was corrupt when " + piece.name() + " was copied");
            hasReadDamage = true;
        }
        try {
            return piece.read(store);
        } catch (CorruptFileException e) {
            requireSalvage(String.valueOf(e.getMessage()));
            byte[] bytes = piece.readRemains(store);
            int difference = BackupPiece.checksum(bytes, bytes.length) ^ piece.checksum();
            boolean isRepaired = EntryRepair.repair(bytes, difference, logId, piece.position());
            hasReadDamage |= !isRepaired;
            warnings.add(e.getMessage() + (isRepaired ? "; its one bad byte was corrected" : ""));
            return bytes;
        }
    }

    private void requireSalvage(String problem) throws IOException {
        if (!isSalvage) {
            throw new IOException(problem
                    + ". Choose another backup, or pass --salvage to restore the rest and list what is missing");
        }
    }

    /**
     * Builds the indexes and a checkpoint, so that the first start is quick and a log that cannot open fails here.
     *
     * @return what is missing
     */
    private List<String> open(int number, LogDirectory directory, Options options, boolean isDamaged)
            throws IOException {
        ShardImage shard = manifest.shards().get(number);
        LogSettings defaults = LogSettings.defaults();
        LogSettings settings = defaults.withSizes(defaults.segmentBytes(), 0, defaults.entryBytes())
                .withScrub(0)
                .withoutBackgroundThread(shard.logId());
        try (ShardLog opened = ShardLog.open(
                ShardSettings.of(settings, ShardSettings.Flush.SYNC), directory, options.clock, ShardListener.NO_OP)) {
            CommitLog log = opened.log();
            opened.publishAll();
            catalogs.add(opened.catalog());
            if (number == 0) {
                decisions = CommitDecisions.of(opened);
                // The metadata can name a shard shortly before that shard's first entry.
                shardCount =
                        Math.max(shardCount, Math.min(manifest.shards().size(), namedShardCount(opened.catalog())));
            }
            List<String> missing = new ArrayList<>();
            var lostTopics = new LostTopics(opened);
            var lostOutcomes = new LostOutcomes(log);
            if (isDamaged || log.corruptionCount() > 0 || log.readOnlyReason() != null) {
                requireSalvage("The backup lacks a part of the log of shard " + number);
                missing.addAll(SalvageReport.of(opened, directory, shard.clock(), lostTopics, lostOutcomes, decisions));
                log.acceptCorruption();
            }
            var _ = log.checkpointNow(log.lastTimeMs());
            lostOutcomes.hide();
            RestoredTransactions.end(opened, decisions);
            missing.addAll(lostTopics.rebuild());
            warnIfLate(number, log.lastTimeMs());
            if (number == 0) {
                metadataLosses = missing.isEmpty() ? null : lostTopics;
            } else if (metadataLosses != null) {
                missing.addAll(metadataLosses.undefinedIn(opened));
            }
            var restored = new RestoredSettings(opened);
            long restoredMs = Math.max(log.lastTimeMs(), point.logTimeMs(number));
            restored.hold(restoredMs, options.holdUntilMs, options.clock.time());
            restored.beginHistory(history);
            restored.leaveSite();
            PartitionEpochs.markTruncated(opened, !missing.isEmpty());
            hasSilence |= restored.silenceAlerts();
            if (!keepsSchedules) {
                restored.deleteSchedules();
            }
            return missing;
        } catch (LogFailedException | UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void warnIfLate(int number, long endMs) {
        long lateMs = endMs - point.logTimesMs().get(number);
        if (lateMs > LATE_MS_MAX) {
            warnings.add("Shard " + number + " is restored until " + lateMs
                    + " ms after the restore point, to keep Kafka's transactions atomic; the shards' clocks differed");
        }
    }

    public static int namedShardCount(Catalog metadata) {
        AddedShard added = metadata.table().get(Catalog.ADDED_SHARD);
        return Math.max(metadata.shardCount(), added == null ? 0 : added.number() + 1);
    }
}
