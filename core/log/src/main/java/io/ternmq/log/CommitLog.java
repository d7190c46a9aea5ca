package io.ternmq.log;

import io.ternmq.log.append.CommandLimits;
import io.ternmq.log.append.CommandOffsets;
import io.ternmq.log.append.CommandTooLargeException;
import io.ternmq.log.append.EntryBuilder;
import io.ternmq.log.append.EntryCommitter;
import io.ternmq.log.append.Indexes;
import io.ternmq.log.append.SealedEntries;
import io.ternmq.log.append.SegmentBoundaries;
import io.ternmq.log.checkpoint.CheckpointProducer;
import io.ternmq.log.checkpoint.CheckpointSummary;
import io.ternmq.log.checkpoint.Checkpoints;
import io.ternmq.log.checkpoint.FreedSpace;
import io.ternmq.log.checkpoint.KeptIndexes;
import io.ternmq.log.entry.BatchRow;
import io.ternmq.log.entry.ChainLink;
import io.ternmq.log.entry.EntryLayout;
import io.ternmq.log.entry.RecordKind;
import io.ternmq.log.fault.CorruptionTracker;
import io.ternmq.log.fault.DivergentEntryException;
import io.ternmq.log.fault.LogFailureLatch;
import io.ternmq.log.fault.LogListener;
import io.ternmq.log.fault.LogOpenException;
import io.ternmq.log.index.Marker;
import io.ternmq.log.index.MovedMarker;
import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.log.index.QueueTransactions;
import io.ternmq.log.index.Removal;
import io.ternmq.log.key.KeyIndex;
import io.ternmq.log.maintenance.BackgroundFsync;
import io.ternmq.log.maintenance.CheckpointWriter;
import io.ternmq.log.maintenance.IndexUpkeep;
import io.ternmq.log.maintenance.Maintenance;
import io.ternmq.log.maintenance.Scrubber;
import io.ternmq.log.maintenance.SegmentDeletion;
import io.ternmq.log.maintenance.SegmentPreallocator;
import io.ternmq.log.recovery.Recovery;
import io.ternmq.log.recovery.RecoveryProgress;
import io.ternmq.log.recovery.RecoveryReport;
import io.ternmq.log.segment.DiskSpace;
import io.ternmq.log.segment.DiskSpaceGuard;
import io.ternmq.log.segment.FlushedPositionFile;
import io.ternmq.log.segment.LogCache;
import io.ternmq.log.segment.LogFlusher;
import io.ternmq.log.segment.PublishedBounds;
import io.ternmq.log.segment.ReplicaDisks;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.segment.SegmentFiles;
import io.ternmq.log.segment.UnreadablePages;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.protocol.batch.BatchSummary;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.upgrade.Feature;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The commit log of a shard. Batches of records are appended, fsynced and published; readers see only published
 * records.
 * <pre>{@code
 *   beginBatch(time)
 *     beginCommand() appendMessage(…) appendControl(…) endCommand()     a command's records are atomic
 *     beginCommand() appendMessage(…) … dropCommand()                   rolls the command back
 *     beginCommand() …
 *   write()      to the files
 *   fsync()      to the disk
 *   publish(end) to readers
 * }</pre>
 * All methods must be called on the single writer thread unless stated otherwise. A message is indexed as soon as its
 * command ends, so the writer sees its own appends before they are published. If a write or fsync fails, that call and
 * every later write throw {@code LogFailedException}; the log must be closed and reopened.
 */
public final class CommitLog implements AutoCloseable {
    /** The file that the process which has the log open keeps locked. */
    public static final String LOCK = "lock";

    private static final String INDEX = KeptIndexes.DIRECTORY;

    /** A batch that reaches this size is written to the file early, without being fsynced or published. */
    private static final int SPILL_BYTES = 1024 * 1024;
    /**
     * In a replicated log, a batch is written early once it reaches this size. The value is higher than
     * {@link #SPILL_BYTES} because each write is a network round trip. It stays well below the 2 MiB limit of a Raft
     * entry.
     */
    private static final int REPLICATED_SPILL_BYTES = 1_600 * 1024;

    /** Number of queues checked per call for index blocks that can be freed. */
    private static final int SWEEP_ROWS = 256;

    /** Maximum number of messages relocated by compaction whose new copies are not fsynced yet. */
    private static final int MOVES_MAX = 4_096;

    private static final long WAIT_NS = 200_000;

    /** The checkpoint interval while the deletion of a segment or an index file waits for a checkpoint. */
    private static final long URGENT_CHECKPOINT_MS = 5_000;

    private final LogSettings settings;
    private final CommandLimits usualLimits;
    private final CommandLimits raisedLimits;

    /** The limits of the current command. */
    private CommandLimits limits;

    private final Closeable lock;
    private final FlushedPositionFile flushedPosition;
    private final SegmentFiles files;
    private final Indexes indexes;
    private final EntryBuilder entries;
    private final LogFailureLatch logFailureLatch;
    private final LogFlusher flusher;
    private final DiskSpaceGuard diskSpaceGuard;
    private final String storageName;
    private final LogDirectory directory;
    private final CorruptionTracker corruptionTracker;
    private final LogReader reader;
    private final EntryReader entryReader;
    private final SegmentBoundaries boundaries;
    private final SegmentRepairer segmentRepairer;
    private final Checkpoints checkpoints;
    private final CheckpointProducer checkpointProducer;
    private final Retention retention;
    private final DeferredDeletion deferredDeletion;
    private final BackgroundFsync backgroundFsync;
    private final Scrubber scrubber;
    private final CheckpointWriter checkpointWriter;
    private final Maintenance maintenance;
    private final CopyHold copyHold;
    private final OpenPins openPins = new OpenPins();
    private final CommandOffsets offsets = new CommandOffsets();
    /** Checkpointing and compaction take turns to write. True while it is the checkpoint's turn. */
    private boolean checkpointsTurn;

    /** The removals of the current command, by position. */
    private final Map<Long, Removal> removals = new TreeMap<>();

    /** The markers of the current command, by position. */
    private final Map<Long, Marker> markers = new TreeMap<>();

    /** The markers that the current command has moved, by position. */
    private final Map<Long, MovedMarker> movedMarkers = new TreeMap<>();

    private boolean isCheckpointRequested;
    private int spillBytes = SPILL_BYTES;

    private final PublishedBounds bounds = new PublishedBounds();
    private final LogState state;
    private final SealedEntries sealed = new SealedEntries();
    private @Nullable ReplicatedEntryApplier applier;
    private RecoveryReport report = RecoveryReport.OF_NEW_LOG;
    private @Nullable String readOnlyReason;
    private List<UnreadablePages.Range> unread = List.of();
    /** Read-locked by external readers, so that closing the log does not free memory they are using. */
    private final ReadWriteLock closeLock = new ReentrantReadWriteLock();

    private boolean isClosed;

    private CommitLog(
            LogDirectory directory, LogSettings settings, LogState state, EpochClock clock, LogListener listener)
            throws IOException {
        this.settings = settings;
        this.state = state;
        usualLimits = settings.limits();
        raisedLimits = settings.raisedLimits();
        limits = usualLimits;
        copyHold = new CopyHold(clock);
        storageName = directory.storageName();
        this.directory = directory;
        lock = directory.lock(LOCK);
        try {
            flushedPosition = FlushedPositionFile.open(directory);
            files = new SegmentFiles(directory.child(Segment.DIRECTORY), settings.segmentBytes());
            indexes = new Indexes(directory.child(INDEX), bounds, settings.keyRunEntries(), settings.segmentBytes());
            boundaries = new SegmentBoundaries(
                    settings.segmentBytes(),
                    () -> state.featureLevel().has(Feature.FREED_RANGES),
                    () -> files.active().begin());
            entries = new EntryBuilder(
                    CommandLimits.LARGEST.commandBytesMax()
                            + settings.entryBytes()
                            + SPILL_BYTES
                            + REPLICATED_SPILL_BYTES,
                    boundaries);
            logFailureLatch = new LogFailureLatch(listener);
            flusher = new LogFlusher(files, flushedPosition, logFailureLatch);
            diskSpaceGuard = new DiskSpaceGuard(
                    files,
                    logFailureLatch,
                    () -> indexes.queues().reserveBlocks(),
                    settings.reserveBytes(),
                    settings.zeroFillAheadBytes(),
                    clock,
                    listener);
            corruptionTracker = new CorruptionTracker(listener);
            EntryLocator entryLocator = new EntryLocator(files, flusher::logId);
            reader = new LogReader(files, indexes, corruptionTracker, bounds, entryLocator);
            entryReader = new EntryReader(files, flusher::logId, corruptionTracker);
            segmentRepairer = new SegmentRepairer(files, entryLocator, flusher, corruptionTracker);
            checkpoints = new Checkpoints(directory);
            checkpointProducer = new CheckpointProducer(indexes, state);
            retention = new Retention(files, checkpoints, bounds, settings.retention(), entryLocator);
            deferredDeletion = new DeferredDeletion(files, openPins, checkpoints, state, diskSpaceGuard::reservedBytes);
            backgroundFsync = new BackgroundFsync(flusher);
            scrubber = new Scrubber(files, flusher, corruptionTracker, settings.scrubBytesPerSecond());
            checkpointWriter = new CheckpointWriter(
                    checkpointProducer, checkpoints, indexes, flusher, openPins::isAnyOpen, listener);
            maintenance = new Maintenance(
                    clock,
                    logFailureLatch,
                    () -> files.writtenPosition() + scrubber.position(),
                    () -> diskSpaceGuard.full() || files.hasRetired());
            maintenance.add(new SegmentPreallocator(
                    files,
                    flusher,
                    diskSpaceGuard,
                    logFailureLatch,
                    settings.reserveBytes(),
                    settings.zeroFillAheadBytes(),
                    settings.segmentBytes()));
            maintenance.add(backgroundFsync);
            maintenance.add(checkpointWriter);
            maintenance.add(new SegmentDeletion(files, listener));
            maintenance.add(new IndexUpkeep(indexes, checkpoints));
            maintenance.add(scrubber);
            maintenance.add(nowMs -> {
                files.cache().trim();
                return false;
            });
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /**
     * Opens the log, creating it if necessary, and runs recovery: restores the newest valid checkpoint, replays later
     * entries (messages into the indexes, control records into {@code state}) and truncates a torn tail. The recovered
     * log is fsynced and published before this method returns.
     *
     * @throws io.ternmq.log.storage.DirectoryLockedException if another process has the log open; the message gives
     *     its process id
     * @throws LogOpenException if opening would lose data; the message tells the operator what to do
     * @throws IOException if a file cannot be read or written
     */
    public static CommitLog open(
            LogDirectory directory, LogSettings settings, LogState state, EpochClock clock, LogListener listener)
            throws IOException {
        CommitLog log = new CommitLog(directory, settings, state, clock, listener);
        try {
            state.attach(log);
            log.recover(state, clock, listener);
        } catch (UncheckedIOException e) {
            log.closeFiles();
            throw new IOException(e.getMessage(), e);
        } catch (IOException | RuntimeException e) {
            log.closeFiles();
            throw e;
        }
        if (settings.backgroundThread()) {
            log.maintenance.start();
        }
        return log;
    }

    private void recover(LogState state, EpochClock clock, LogListener listener) throws IOException {
        Recovery recovery = new Recovery(
                indexes,
                state,
                files,
                flushedPosition,
                checkpoints,
                corruptionTracker,
                bounds,
                new RecoveryProgress(clock, listener));
        Recovery.Outcome outcome = recovery.run(settings.newLogId());
        long end = outcome.next().position();
        entries.resume(outcome.logId(), outcome.next());
        flusher.resume(outcome.logId(), end);
        scrubber.resume(outcome.logId(), files.startPosition());
        report = outcome.report();
        checkpointProducer.resume(report.checkpointPosition(), !report.indexRebuilt() && !checkpoints.hasKeptIndexes());
        readOnlyReason = report.readOnlyReason();
        unread = outcome.unread();
        bounds.deleted(bounds.deleted().with(0, files.startPosition()));
        deferredDeletion.resume(bounds.deleted());
        var _ = deferredDeletion.retireAtOnce(retention.policy());
        bounds.commit(end);
        if (report.tornBytes() > 0) {
            listener.onTornTailTruncated(end, report.tornBytes());
        }
    }

    public RecoveryReport recoveryReport() {
        return report;
    }

    /** Returns why the log is read-only until {@link #acceptCorruption} is called, or null if it is writable. */
    public @Nullable String readOnlyReason() {
        return readOnlyReason;
    }

    /**
     * Makes a corrupt log writable again. Writes, fsyncs and publishes a record stating that the operator accepted the
     * corruption; later replays see that record too. Unreadable ranges are overwritten first: if they became readable
     * again, their old content would contradict decisions made without it. Does nothing if the log is writable.
     */
    public void acceptCorruption() {
        if (readOnlyReason == null) {
            return;
        }
        beginBatch(entries.timeMs());
        try {
            files.overwrite(unread);
        } catch (IOException e) {
            throw logFailureLatch.fail("overwrite of unreadable ranges", e);
        }
        beginCommand();
        UnsafeBuffer payload = new UnsafeBuffer(new byte[Long.BYTES]);
        entries.appendControl(RecordKind.CORRUPTION_ACCEPTED, payload, 0, payload.capacity());
        endCommand();
        long end = write();
        fsync();
        publish(end);
        readOnlyReason = null;
    }

    // ---- batches

    /**
     * @param timeMs timestamp for the batch's records; if it is lower than the previous batch's timestamp, the
     *     previous timestamp is used
     */
    public void beginBatch(long timeMs) {
        logFailureLatch.check();
        entries.advanceTime(timeMs);
    }

    /** See {@link LogDirectory#oldestRunningCall}. Thread-safe. */
    public long oldestRunningCall() {
        return directory.oldestRunningCall();
    }

    /** Returns the current disk usage. Thread-safe; may block on disk I/O. */
    public DiskSpace diskSpace() {
        DiskSpace space = DiskSpace.of(directory);
        diskSpaceGuard.onMeasured(space.usableBytes());
        return space;
    }

    /** Returns the size of the index and checkpoint files. Thread-safe; may block on disk I/O. */
    public long indexBytes() {
        try {
            List<String> kept =
                    checkpoints.retained().stream().map(CheckpointSummary::name).toList();
            LogDirectory index = directory.child(INDEX);
            return DiskSpace.fileBytes(directory, kept) + DiskSpace.fileBytes(index, index.list());
        } catch (IOException e) {
            throw new UncheckedIOException("the size of the indexes cannot be read", e);
        }
    }

    /** Returns the timestamp given to records appended now, in epoch milliseconds. It never decreases. */
    public long lastTimeMs() {
        return entries.timeMs();
    }

    /** Begins a command. Its records go into one entry, so they survive a crash either all or not at all. */
    public void beginCommand() {
        logFailureLatch.check();
        offsets.clear();
        limits = limits();
        entries.beginCommand();
    }

    /** Returns the offset of the queue's next message, counting uncommitted messages too. */
    public long nextOffset(int queueNo) {
        return offsets.next(indexes.queues(), queueNo);
    }

    /**
     * Appends a message. Its queue offset is the value of {@link #nextOffset} before the call.
     *
     * @param src holds the record, with its placeholder fields unset, in {@code length} bytes from {@code index};
     *     copied, not modified
     * @param tagHash 0 if the message has no tag
     * @param keyHashes hashes of the keys to index; the first {@code keyHashCount} (at most 255) are used
     * @return the record's position
     */
    public long appendMessage(
            DirectBuffer src, int index, int length, int queueNo, int tagHash, long[] keyHashes, int keyHashCount) {
        allowForCopy(length);
        checkLimits(limits.messageProblem(length, keyHashCount), CommandLimits.messageBytes(length, keyHashCount));
        long offset = nextOffset(queueNo);
        long position = entries.appendMessage(src, index, length, offset);
        entries.addMessageRow(RecordKind.MESSAGE, queueNo, offset, tagHash, keyHashes, keyHashCount);
        offsets.appended(queueNo, offset, 1);
        return position;
    }

    /** Like {@link #appendMessage}, for a {@link io.ternmq.protocol.batch.StoredBatch}. */
    public long appendBatch(DirectBuffer src, int index, int length, int queueNo, BatchSummary summary) {
        checkLimits(limits.messageProblem(length, 0), CommandLimits.batchBytes(length, summary, 0));
        long offset = nextOffset(queueNo);
        long position = entries.appendMessage(src, index, length, offset);
        entries.addBatchRow(RecordKind.MESSAGE, queueNo, summary, List.of());
        offsets.appended(queueNo, offset, summary.count());
        return position;
    }

    /** Like {@link #appendMoved}, for a batch. The same command must remove its blanks again. */
    public long appendMovedBatch(MessageRecord batch, int queueNo, BatchSummary summary, List<BatchRow.Alias> aliases) {
        checkLimits(
                limits.messageProblem(batch.length(), 0),
                CommandLimits.batchBytes(batch.length(), summary, aliases.size()));
        checkpointsTurn = true;
        long position = entries.appendMoved(batch.buffer(), batch.recordIndex(), batch.length());
        entries.addBatchRow(RecordKind.MOVED, queueNo, summary, aliases);
        return position;
    }

    /**
     * Returns whether compaction may now move a message, that is, copy it to the end of the log. Returns false while
     * too many copies are waiting for fsync. Also returns false while a checkpoint is waiting to continue, because a
     * checkpoint can proceed only when no move is pending, and while a removal is pending, which a move would undo.
     */
    public boolean acceptsMoves() {
        return acceptsRemovals() && !indexes.queues().hasPendingRemovals();
    }

    /** Like {@link #acceptsMoves}, for {@link #appendRemoval}. */
    public boolean acceptsRemovals() {
        return indexes.queues().pendingMoveCount() < MOVES_MAX
                && !(checkpointsTurn && checkpointProducer.hasSlicesLeft());
    }

    /** Returns whether the index points to the new position of every message that compaction has relocated. */
    public boolean movesSettled() {
        return indexes.queues().pendingMoveCount() == 0;
    }

    /**
     * Appends a copy of an existing message: same queue and offset, new position. The index switches to the copy in a
     * call of {@link #workOnCheckpoint} after the record has been fsynced; only then may the log be trimmed. Call only
     * while {@link #acceptsMoves} is true.
     *
     * @param src holds the whole record in {@code length} bytes from {@code index}; every field but the position is
     *     preserved
     * @param tagHash 0 if the message has no tag
     * @param keyHashes hashes of the keys to index, at most 255
     * @return the record's new position
     */
    public long appendMoved(DirectBuffer src, int index, int length, int queueNo, int tagHash, long... keyHashes) {
        allowForCopy(length);
        checkLimits(
                limits.messageProblem(length, keyHashes.length), CommandLimits.messageBytes(length, keyHashes.length));
        long offset = src.getLong(index + MessageRecordLayout.QUEUE_OFFSET, ByteOrder.BIG_ENDIAN);
        checkpointsTurn = true;
        long position = entries.appendMoved(src, index, length);
        entries.addMessageRow(RecordKind.MOVED, queueNo, offset, tagHash, keyHashes, keyHashes.length);
        return position;
    }

    /**
     * Removes committed messages from their queue. Like a move, that takes effect after the record has been fsynced.
     *
     * @return the size of the record's payload in bytes
     */
    public int appendRemoval(Removal removal) {
        byte[] payload = removal.encode();
        checkLimits(limits.controlProblem(payload.length), CommandLimits.controlBytes(payload.length));
        checkpointsTurn = true;
        removals.put(entries.appendControl(RecordKind.REMOVED, new UnsafeBuffer(payload), 0, payload.length), removal);
        return payload.length;
    }

    /** Appends a transaction's marker to a queue. The command must append no message. */
    public void appendMarker(int queueNo) {
        var marker = new Marker(queueNo, nextOffset(queueNo));
        checkLimits(null, CommandLimits.controlBytes(Marker.BYTES));
        markers.put(
                entries.appendControl(RecordKind.MARKER, new UnsafeBuffer(marker.encode()), 0, Marker.BYTES), marker);
        offsets.appended(queueNo, marker.offset(), 1);
    }

    /** Like {@link #appendMoved}, from {@link Feature#FREED_RANGES} on. No message may follow in the command. */
    public void appendMovedMarker(MovedMarker marker) {
        checkLimits(null, CommandLimits.controlBytes(MovedMarker.BYTES));
        checkpointsTurn = true;
        movedMarkers.put(
                entries.appendControl(RecordKind.MOVED_MARKER, new UnsafeBuffer(marker.encode()), 0, MovedMarker.BYTES),
                marker);
    }

    /** Applies what has waited until its record was durable, and returns whether no move is left. */
    private boolean settleMoves() {
        long safePosition = Math.min(flusher.flushedPosition(), bounds.committedPosition());
        int pendingCount = indexes.queues().applyMoves(safePosition);
        if (deferredDeletion.onDurable(safePosition)) {
            fsyncInBackground();
        }
        return pendingCount == 0;
    }

    /**
     * Appends a control record. The caller applies it to its own state.
     *
     * @param kind 1 to 127, assigned by the caller; a value must never be reused with another meaning
     * @return the record's position
     */
    public long appendControl(int kind, DirectBuffer src, int index, int length) {
        if (kind < RecordKind.OWNER_MIN || kind > RecordKind.OWNER_MAX) {
            throw new IllegalArgumentException(
                    "kind: " + kind + " (expected: " + RecordKind.OWNER_MIN + ".." + RecordKind.OWNER_MAX + ")");
        }
        checkLimits(limits.controlProblem(length), CommandLimits.controlBytes(length));
        return entries.appendControl(kind, src, index, length);
    }

    /**
     * A large message may have been accepted with a higher limit than this node has now. Its retries and moves must still
     * be written. A producer's new message does not get here, because its size is checked before it is submitted.
     */
    private void allowForCopy(int recordBytes) {
        if (recordBytes > MessageRecordLayout.RECORD_BYTES_MAX) {
            limits = CommandLimits.LARGEST;
        }
    }

    /** Must be called before any part of the record is written. */
    private void checkLimits(@Nullable String recordProblem, long bytes) {
        String problem = recordProblem == null ? limits.commandProblem(entries.commandBytes() + bytes) : recordProblem;
        if (problem != null) {
            throw new CommandTooLargeException(problem);
        }
    }

    /** Rolls back everything appended since {@link #beginCommand}. */
    public void dropCommand() {
        entries.dropCommand();
        removals.clear();
        markers.clear();
        movedMarkers.clear();
        offsets.clear();
    }

    /** Ends the command and adds its messages to the indexes. */
    public void endCommand() {
        try {
            entries.indexCommand(indexes);
            if (!markers.isEmpty()) {
                markers.forEach((position, marker) -> indexes.queues().appendMarker(marker, position));
                markers.clear();
            }
            if (!movedMarkers.isEmpty()) {
                movedMarkers.forEach((position, marker) -> indexes.queues().moveMarker(marker, position));
                movedMarkers.clear();
            }
        } catch (UncheckedIOException e) {
            throw logFailureLatch.fail("write of an index", e);
        }
        offsets.clear();
        if (!removals.isEmpty()) {
            removals.forEach((position, removal) -> indexes.queues().remove(removal, position));
            removals.clear();
            indexes.removals().add(entries.entryPosition());
        }
        if (entries.entryBytes() >= settings.entryBytes()) {
            entries.closeEntry();
        }
        if (entries.closedBytes() >= spillBytes) {
            var _ = spill(); // if the disk is full now, the write is retried at the end of the batch
        }
    }

    /** Returns false if the disk is full; the data then stays in the buffer. */
    private boolean spill() {
        entries.closeEntry();
        sealed.commit(entries);
        try {
            files.append(entries);
        } catch (IOException e) {
            if (diskSpaceGuard.isStalledBy(entries.pendingBytes())) {
                return false;
            }
            throw logFailureLatch.fail("write of the log", e);
        }
        entries.markWritten();
        diskSpaceGuard.onWritten();
        maintenance.wakeIfDormant();
        return true;
    }

    /**
     * Writes the batch to the files. A full disk fails the log like any other write error.
     *
     * @return the log end position, to pass to {@link #publish} once it is committed
     */
    public long write() {
        if (!tryWrite()) {
            throw logFailureLatch.fail("write of the log", new IOException("no space left on the disk"));
        }
        return endPosition();
    }

    /**
     * Writes the batch to the files unless the disk is full. In that case the batch stays buffered, nothing else may
     * be appended ({@link #hasSpace} returns false), and the caller must retry.
     *
     * @return whether everything up to {@link #endPosition} is written
     */
    public boolean tryWrite() {
        logFailureLatch.check();
        if (!spill()) {
            return false;
        }
        if (diskSpaceGuard.needsPreallocation()) {
            maintenance.wake();
        }
        return true;
    }

    /** Blocks until everything written is on disk. One fsync covers all writes since the previous one. */
    public void fsync() {
        flusher.fsync();
    }

    /**
     * Like {@link #fsync}, but lets the caller send responses before the flushed position is recorded.
     * {@link #recordFlushedPosition} must follow.
     */
    public void fsyncRecords() {
        flusher.fsyncRecords();
    }

    /** Persists the position up to which {@link #fsyncRecords} has flushed the log. */
    public void recordFlushedPosition() {
        flusher.recordPosition();
    }

    /** Requests an fsync of everything written so far on the maintenance thread. Used for asynchronous flush. */
    public void fsyncInBackground() {
        logFailureLatch.check();
        backgroundFsync.request();
        maintenance.wake();
    }

    /** Returns the position up to which the log is known to be fsynced. Thread-safe. */
    public long durablePosition() {
        return flusher.flushedPosition();
    }

    /** Makes everything before the position visible to readers. */
    public void publish(long position) {
        bounds.commit(position);
    }

    /** Returns the size limits for one command. Thread-safe. */
    public CommandLimits limits() {
        return raisedLimits;
    }

    public int recordBytesMax() {
        return settings.recordBytesMax();
    }

    /**
     * Returns whether there is enough disk space. Call before appending.
     *
     * @param bytes the size to append, counted as described in {@link CommandLimits}
     * @param mayUseReserve true for control records and for existing data that is copied to the end of the log; such
     *     writes may use the disk reserve and then the preallocated space
     */
    public boolean hasSpace(long bytes, boolean mayUseReserve) {
        return diskSpaceGuard.fits(bytes + entries.pendingBytes() + EntryLayout.HEADER_BYTES, mayUseReserve);
    }

    /** Returns how much space to free after {@link #hasSpace} has rejected a write that may use the reserve. */
    public long bytesToFit(long bytes) {
        return diskSpaceGuard.bytesToFit(bytes + EntryLayout.HEADER_BYTES);
    }

    /** Returns whether clients could still write this much. Unlike {@link #hasSpace}, it never reports a full disk. */
    public boolean hasHeadroom(long bytes) {
        return diskSpaceGuard.hasHeadroom(bytes + entries.pendingBytes());
    }

    /** Returns whether sends are rejected for lack of space. Thread-safe. */
    public boolean isDiskFull() {
        return diskSpaceGuard.rejectsSends(diskSpace().usableBytes());
    }

    /** Like {@link #isDiskFull}, as of the last look at the disk. Does not block. */
    public boolean wasDiskFull() {
        return diskSpaceGuard.rejectsSends();
    }

    /** Returns what this log, as a leader's, knows about the other replicas' disks. Thread-safe. */
    public ReplicaDisks replicaDisks() {
        return diskSpaceGuard.replicas();
    }

    /** Returns the free space of the fullest follower that a quorum needs, or {@link ReplicaDisks#UNLIMITED}. Thread-safe. */
    public long quorumFreeBytes() {
        return diskSpaceGuard.quorumFreeBytes();
    }

    /** Returns how much can be copied to the end of the log now, on this disk and those of a quorum. Thread-safe. */
    public long bytesForCopies() {
        return diskSpaceGuard.bytesForCopies(diskSpace().usableBytes());
    }

    /**
     * Returns by how much the log can grow until this disk, or that of a quorum, is full. The files of freed segments
     * count as free, since they go when their space is needed. Thread-safe.
     */
    public long growthBytesMax() {
        long ownBytes = diskSpace().usableBytes() + trimmedBytes();
        long keptBytes = replicaDisks().keptBytes();
        return Math.min(ownBytes - keptBytes, quorumFreeBytes()) + keptBytes;
    }

    /** Returns the free space below which sends are rejected. Thread-safe. */
    public long reservedBytes() {
        return diskSpaceGuard.reservedBytes();
    }

    /** Returns the size of the deleted ranges whose files are still kept on the disk. Thread-safe. */
    public long trimmedBytes() {
        return bounds.deleted().without(files.missing()).bytes();
    }

    /** Returns the part of the {@link #trimmedBytes} that a running backup has not read yet. Thread-safe. */
    public long pinnedBytes() {
        return deferredDeletion.pinnedBytes();
    }

    public String storageName() {
        return storageName;
    }

    /** Returns whether the data written now survives a restart. */
    public boolean isPersistent() {
        return directory.isPersistent();
    }

    // ---- replication

    /**
     * Enables replication: from now on, entries are written to the files only after the committer has committed them.
     *
     * @param committer called on the writer thread with whole entries, in order, once each
     */
    public void setCommitter(EntryCommitter committer) {
        sealed.setCommitter(committer, endPosition());
        spillBytes = REPLICATED_SPILL_BYTES;
    }

    /**
     * Blocks until this node is confirmed to still be the leader. Call on the writer thread before responding to a
     * command that wrote no entry.
     */
    public void confirmLeadership() {
        sealed.confirmLeadership();
    }

    /**
     * Appends committed entries from the leader. Skips the entries that are identical to those in the log and verifies
     * that the rest continue the log. Then writes them, indexes their messages, applies their control records to the state, and
     * publishes them.
     *
     * <p>If the disk is full, the entries are indexed and applied but not yet written. The next call retries the write
     * and may pass an empty buffer.
     *
     * @param bytes whole entries; a trailing partial entry is left in the buffer
     * @return whether all consumed entries are written
     * @throws DivergentEntryException if an entry is corrupt, differs from the local one or does not continue this log;
     *     no entry was appended
     */
    public boolean appendReplicated(ByteBuffer bytes) {
        logFailureLatch.check();
        if (entries.pendingBytes() > 0 && !spill()) {
            return false;
        }
        if (deferredDeletion.waitsForCheckpoint() && !hasHeadroom(bytes.remaining())) {
            // A replica cannot reject entries, and once its disk is full, it cannot write the checkpoint that frees it.
            bounds.commit(endPosition()); // a retried write may have moves, which must settle first
            var _ = checkpointNow(lastTimeMs());
        }
        if (applier == null) {
            applier = new ReplicatedEntryApplier(
                    entries, files, new EntryLocator(files, flusher::logId), indexes, state, flusher.logId());
        }
        long begin = endPosition();
        try {
            applier.append(bytes);
        } catch (UncheckedIOException e) {
            throw logFailureLatch.fail("write of an index", e);
        }
        boolean written = begin == endPosition() || spill();
        if (written) {
            bounds.commit(endPosition());
        }
        return written;
    }

    /**
     * Overwrites a corrupt range with a replica's copy. Thread-safe; may block on disk I/O.
     *
     * @param position the start of the range, as reported
     * @param bytes the replica's bytes for the whole reported range
     * @return whether the range was repaired; if false, the copy is corrupt too and the log is unchanged
     */
    public boolean repair(long position, ByteBuffer bytes) throws IOException {
        return segmentRepairer.repair(position, bytes);
    }

    /**
     * Makes reads wait for the repair of a corrupt message, for up to ten seconds, before they skip it. The owner must
     * then answer each {@link LogListener#onCorruption} with {@link #endRepairAttempt}. Thread-safe.
     */
    public void expectRepairs() {
        corruptionTracker.expectRepairs();
    }

    /** Releases the reads that wait for this range, whether or not it was repaired. Thread-safe. */
    public void endRepairAttempt(long position) {
        corruptionTracker.endRepairAttempt(position);
    }

    /** Returns the unique id of this log. Thread-safe. */
    public long logId() {
        return flusher.logId();
    }

    /** Returns the end of the log; call between batches. Replicas with equal ends have identical logs. */
    public LogEnd end() {
        ChainLink next = entries.nextLink();
        return new LogEnd(next.position(), next.entryIndex(), next.previousChecksum());
    }

    /**
     * Reads raw committed bytes from the segment files. Thread-safe.
     *
     * @param bytes filled up to its limit or the end of the segment, whichever comes first
     * @return the start position of that segment, or -1 if the position is deleted or beyond the committed log
     */
    public long copyBytes(long position, ByteBuffer bytes) throws IOException {
        long available = bounds.committedPosition() - position;
        Segment segment = available > 0 && skipDeleted(position) == position ? files.acquire(position) : null;
        if (segment == null) {
            return -1;
        }
        try {
            long count = Math.min(available, segment.end() - position);
            bytes.limit((int) Math.min(bytes.limit(), bytes.position() + count));
            var _ = segment.file().read(bytes, position - segment.begin());
            return segment.begin();
        } finally {
            segment.release();
        }
    }

    /**
     * Returns the first position from the given one on that a copy of the log needs: one that is not deleted, or that
     * the newest checkpoint replays. The committed log has the records that have deleted the others. Thread-safe.
     */
    public long skipDeleted(long position) {
        return Math.max(
                position, Math.min(deferredDeletion.released().skip(position), checkpoints.newestReplayPosition()));
    }

    /** Call when another replica reads the log from a position on. Thread-safe. */
    public void holdForCopy(long position) {
        long needed = Math.max(position, bounds.deleted().end());
        copyHold.renew(Math.min(needed, checkpoints.newestReplayPosition()), 0);
    }

    /** Call when another replica reads the newest checkpoint, after which it rebuilds its indexes. Thread-safe. */
    public void holdForRebuild() {
        copyHold.renew(checkpoints.newestReplayPosition(), sizeBytes());
    }

    /** Returns from where on a replica that is catching up needs every entry, or {@link Long#MAX_VALUE}. */
    public long copiedFromPosition() {
        return copyHold.position();
    }

    /** Returns the file name of the newest checkpoint, or null if there is none. Thread-safe. */
    public @Nullable String newestCheckpoint() {
        List<CheckpointSummary> kept = checkpoints.retained();
        return kept.isEmpty() ? null : kept.get(0).name();
    }

    /** Pins the committed log and its checkpoints for a backup. Thread-safe. */
    public LogPin pin() throws IOException {
        return LogPin.of(this, files, openPins, checkpoints, directory, deferredDeletion::released);
    }

    /** Like {@link #pin}, for a reader that needs no checkpoint. Thread-safe. */
    public LogPin pinEntries() {
        return LogPin.ofEntries(this, files, openPins);
    }

    // ---- positions and readers: any thread

    /** Returns the position after the last published record. Thread-safe. */
    public long committedPosition() {
        return bounds.committedPosition();
    }

    /** Returns the log start position, which retention advances. Thread-safe. */
    public long startPosition() {
        return bounds.startPosition();
    }

    /** Returns the positions before the start, and those of the ranges that were freed after it. Thread-safe. */
    public PositionRanges deleted() {
        return bounds.deleted();
    }

    /** Returns the size of the committed log without its deleted ranges. Thread-safe. */
    public long sizeBytes() {
        long deletedBytes = bounds.deleted().bytes();
        return Math.max(0, bounds.committedPosition() - deletedBytes);
    }

    /** Returns the position after the last appended record, whether or not it is written yet. */
    public long endPosition() {
        return entries.endPosition();
    }

    public QueueIndex queues() {
        return indexes.queues();
    }

    public KeyIndex keys() {
        return indexes.keys();
    }

    /** Returns the message reader, which any engine thread may use. */
    public LogReader reader() {
        return reader;
    }

    public LogCache cache() {
        return files.cache();
    }

    public EntryReader entryReader() {
        return entryReader;
    }

    /** Returns the number of corrupt ranges found since the log was opened. Thread-safe. */
    public long corruptionCount() {
        return corruptionTracker.count();
    }

    /**
     * Runs a read for a caller that does not control the log's lifecycle; closing the log waits for the read to
     * finish. Callable from any engine thread.
     *
     * @param reading may call only thread-safe methods
     * @return false if the log is closed and nothing was read
     */
    public boolean readIfOpen(Consumer<CommitLog> reading) {
        Lock readLock = closeLock.readLock();
        if (!readLock.tryLock()) {
            return false;
        }
        try {
            if (!isClosed) {
                reading.accept(this);
            }
            return !isClosed;
        } finally {
            readLock.unlock();
        }
    }

    // ---- housekeeping

    /**
     * Does a bounded amount of work between batches: starts a checkpoint if one is due, produces a few of its slices
     * (sections), frees a few index blocks, and updates the index for messages relocated by compaction.
     *
     * @return the amount of work done; call again soon unless it is 0
     */
    public int workOnCheckpoint(long nowMs) {
        boolean isSettled = settleMoves();
        if (deferredDeletion.update(retention.policy(), nowMs)) {
            maintenance.wake();
        }
        if (!isSettled) {
            fsyncInBackground();
            return 0;
        }
        checkpointsTurn = false;
        ChainLink next = entries.nextLink();
        if (readOnlyReason == null && isCheckpointDue(nowMs, next.position())) {
            isCheckpointRequested = false;
            checkpointProducer.start(nowMs, next, freedSpace());
        }
        int sliceCount = checkpointProducer.work(next.position());
        if (sliceCount > 0) {
            maintenance.wake();
        }
        return sliceCount + indexes.queues().sweep(SWEEP_ROWS);
    }

    private FreedSpace freedSpace() {
        return new FreedSpace(bounds.deleted(), bounds.hasStoredStarts(), removalPositions());
    }

    private boolean isCheckpointDue(long nowMs, long endPosition) {
        LogSettings.CheckpointInterval interval = checkpointInterval(nowMs);
        return checkpointProducer.isDue(nowMs, endPosition, interval.bytes(), interval.ms());
    }

    private LogSettings.CheckpointInterval checkpointInterval(long nowMs) {
        LogSettings.CheckpointInterval usual = settings.checkpoint();
        return isCheckpointRequested
                        || deferredDeletion.waitsForCheckpoint()
                        || indexes.keys().hasOldRuns()
                        || checkpointProducer.isIndexShrinking(nowMs)
                ? new LogSettings.CheckpointInterval(usual.bytes(), Math.min(usual.ms(), URGENT_CHECKPOINT_MS))
                : usual;
    }

    /** Makes the next checkpoint due within seconds, provided that the log has grown since the last one. */
    public void requestCheckpoint() {
        isCheckpointRequested = true;
    }

    public boolean isCheckpointing() {
        return checkpointProducer.task() != null;
    }

    /** Returns whether the queue index needs further checkpoints to delete a file. Those need a growing log. */
    public boolean isIndexShrinking(long nowMs) {
        return checkpointProducer.isIndexShrinking(nowMs);
    }

    /**
     * Writes a checkpoint of everything written and waits for it. Call between batches, for example on clean shutdown.
     * Does nothing if the newest checkpoint is up to date or the log is read-only.
     *
     * @return whether the newest checkpoint now covers the whole log
     */
    public boolean checkpointNow(long nowMs) {
        finishCheckpoint();
        ChainLink next = entries.nextLink();
        if (readOnlyReason == null && !checkpointProducer.isUpToDate(next.position())) {
            checkpointProducer.start(nowMs, next, freedSpace());
            finishCheckpoint();
        }
        return checkpoints.newestPosition() == next.position();
    }

    /**
     * Updates the index for all messages that compaction has relocated and that are committed. Fsyncs first if needed.
     */
    public void settleMovesNow() {
        if (!settleMoves()) {
            fsync();
            settleMoves();
        }
    }

    private void finishCheckpoint() {
        settleMovesNow();
        while (checkpointProducer.task() != null) {
            logFailureLatch.check();
            checkpointProducer.work(entries.nextLink().position());
            if (maintenance.hasThread()) {
                maintenance.wake();
                LockSupport.parkNanos(WAIT_NS);
            } else {
                maintenance.doWork();
            }
        }
    }

    /** Returns the current retention limits. Thread-safe. */
    public LogSettings.RetentionPolicy retention() {
        return retention.policy();
    }

    /** Replaces the retention limits that the log was opened with. Thread-safe. */
    public void setRetention(LogSettings.RetentionPolicy policy) {
        retention.setPolicy(policy);
    }

    /**
     * Returns the position to which retention may advance the log start. It is the first position of a segment, and
     * two verified checkpoints lie after it. Returns {@link #startPosition} if there is nothing to delete.
     *
     * @param ageMs maps a write timestamp to its age
     * @param neededPosition data at or after this position must be kept; {@link Long#MAX_VALUE} if no data must be
     *     kept
     */
    public long retentionPosition(LongUnaryOperator ageMs, long neededPosition) {
        return Math.max(bounds.startPosition(), retention.position(ageMs, neededPosition));
    }

    /**
     * Returns the position after the oldest full segments, whatever the retention policy says, or
     * {@link #startPosition} if there are none.
     *
     * @param countMax the most segments to include
     * @param limit segments that end after this position are left out; must not exceed {@link #checkpointedPosition} if
     *     the result is used for a trim
     * @param sealedBeforeMs segments that became full after this time are left out
     */
    public long sealedPosition(int countMax, long limit, long sealedBeforeMs) {
        return retention.sealedPosition(bounds.startPosition(), countMax, limit, sealedBeforeMs);
    }

    /** Returns the segments that are not deleted, oldest first. The last is the active one. */
    public List<SegmentExtent> segments() {
        return retention.extents();
    }

    /** Makes the next entry begin a new segment. Needs {@link Feature#FREED_RANGES}. */
    public void requestRoll() {
        boundaries.requestRoll();
    }

    /**
     * Seals segments at this size from now on, which must not exceed the setting.
     *
     * @return false if that has no effect, because it needs {@link Feature#FREED_RANGES}
     */
    public boolean limitSegments(int bytes) {
        boundaries.setSegmentBytes(bytes);
        return state.featureLevel().has(Feature.FREED_RANGES);
    }

    /** See {@link SegmentBoundaries#separateCopies}. Needs {@link Feature#FREED_RANGES}. */
    public void separateCopies(boolean separates) {
        boundaries.separateCopies(separates);
    }

    /** Returns ranges that include each removal that is not deleted. Each range begins with an entry. */
    public PositionRanges removalPositions() {
        indexes.removals().drop(bounds.deleted());
        return indexes.removals().ranges().without(bounds.deleted());
    }

    /**
     * Returns the earliest log position that recovery needs in order to replay from either of the two retained
     * checkpoints.
     */
    public long checkpointedPosition() {
        return checkpoints.replayablePosition();
    }

    /**
     * Returns the cutoff time of age-based retention, which deletes whole segments. The cutoff is the start time of the
     * newest segment that begins with an expired entry, or {@link Long#MAX_VALUE} if there is no such segment.
     */
    public long segmentExpiryMs(LongPredicate isExpired) {
        return retention.newestExpiredBeginMs(isExpired);
    }

    /**
     * Hides a queue's messages before an offset from all readers; 0 hides none. Their space is freed with their
     * segments. The log does not store this offset, so its owner must repeat the call after a restore or replay.
     */
    public void setFirstOffset(int queueNo, long offset) {
        bounds.firstOffset(queueNo, offset);
    }

    /** Hides a queue's open and aborted messages. Call before they are published. */
    public void setTransactions(int queueNo, QueueTransactions transactions) {
        bounds.transactions(queueNo, transactions);
    }

    /**
     * Reserves additional space that clients' writes may not use, so that compaction can still copy live messages when
     * the disk is full.
     */
    public void reserveForCopies(long bytes) {
        diskSpaceGuard.reserveForCopies(bytes);
    }

    /**
     * Advances the log start position. Called while a record is being applied. A segment before the new start is
     * deleted once it has no readers and two later checkpoints exist. A follower may therefore delete the segment later
     * than the leader.
     */
    public void trim(long position) {
        if (position > bounds.startPosition()) {
            bounds.deleted(bounds.deleted().with(0, position));
            bounds.hasStoredStarts(false);
        }
        deferredDeletion.onTrimmed(position);
        if (deferredDeletion.retireAtOnce(retention.policy())) {
            maintenance.wakeIfDormant();
        }
    }

    /**
     * Deletes a range of whole entries that holds nothing live. Called while a record is being applied. Unlike
     * {@link #trim}, it moves no queue's start, and the files stay until the record is durable.
     */
    public void free(long begin, long end, long recordPosition) {
        bounds.hasStoredStarts(true);
        bounds.deleted(bounds.deleted().with(begin, end));
        deferredDeletion.onFreed(begin, end, recordPosition);
    }

    /**
     * Adds an incremental task, which may block on disk I/O, to the log's background work. The task must handle its
     * own expected failures.
     *
     * @param work returns whether it did something and may have more to do
     */
    public void addBackgroundWork(BooleanSupplier work) {
        maintenance.add(nowMs -> work.getAsBoolean());
    }

    /** Wakes the maintenance thread. Thread-safe. */
    public void wakeBackground() {
        maintenance.wake();
    }

    /**
     * Runs one round of background work. Only for logs without a maintenance thread.
     *
     * @return whether any work was done
     */
    public boolean maintain() {
        return maintenance.doWork();
    }

    /**
     * Stops the maintenance thread, fsyncs what was written and closes the files. Records that were appended but not
     * written are discarded.
     */
    @Override
    public void close() throws IOException {
        maintenance.stop();
        try {
            if (!logFailureLatch.failed()) {
                fsync();
            }
        } finally {
            closeFiles();
        }
    }

    @SuppressWarnings("try") // closes every resource, even if another one throws
    private void closeFiles() throws IOException {
        awaitExternalReads();
        try (Closeable unlocks = lock;
                FlushedPositionFile positionFile = flushedPosition;
                SegmentFiles segments = files;
                Indexes index = indexes) {
            checkpointWriter.close();
            scrubber.close();
            entries.close();
        }
    }

    private void awaitExternalReads() {
        Lock writeLock = closeLock.writeLock();
        writeLock.lock();
        try {
            isClosed = true;
        } finally {
            writeLock.unlock();
        }
    }
}
