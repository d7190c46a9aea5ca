package io.ternmq.shard.compaction;

import io.ternmq.log.CommitLog;
import io.ternmq.log.LogReader.ReadStatus;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.append.CommandLimits;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.MovedMarker;
import io.ternmq.protocol.batch.StoredBatch;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.receive.TransactionMarker;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.CompactionKey;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.FormerPosition;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.copy.MessageCopier;
import io.ternmq.shard.copy.Relocator;
import io.ternmq.shard.participant.MarkerOutcomes;
import io.ternmq.shard.state.ShardState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableInteger;
import org.jspecify.annotations.Nullable;

/**
 * Preserves the latest message per key when retention deletes part of the log. It scans that part and moves the
 * messages to keep, which means copying them to the end of the log with unchanged queue offsets. With retention per
 * topic, it also moves the unexpired messages of all other queues. Shard thread only, except {@link #scan}.
 */
public final class Compaction implements Relocator {

    /** Compaction is skipped if more than this fraction of the range would have to be moved. */
    private static final double MOVED_SHARE_MAX = 0.75;
    /** The maximum size in bytes of the list of messages to move. Each message takes one or two bytes in the list. */
    static final int RETAINED_LIST_BYTES_MAX = 4 * 1024 * 1024;
    /**
     * The maximum number of messages moved per command. Commands are kept small, because each move reads from the
     * oldest part of the log. The last message of a command may exceed the byte limit.
     */
    private static final int COUNT_MAX = 64;

    /**
     * The maximum number of messages moved per command with per-topic retention. It is higher than {@link #COUNT_MAX},
     * because those messages are mostly adjacent in the log.
     */
    private static final int RETAINED_COUNT_MAX = 512;

    private static final long BYTES_MAX = 256 * 1024;

    /** A batch counts as if it were compressed no better than this, because moving it decompresses it. */
    private static final int COMPRESSION_RATIO_MAX = 8;

    /** Moving a marker reads its whole log entry, which is much cheaper than writing as much. */
    private static final int READ_BYTES_PER_MOVED_BYTE = 16;
    /**
     * The retry interval after a read error. Normally, a message that is still unreadable after
     * {@link #RETRY_TIMEOUT_MS} is dropped as corrupt. With per-topic retention, it is kept until the disk is full. The
     * read is then retried only once per timeout, because each attempt may block.
     */
    private static final long RETRY_INTERVAL_MS = 1_000;

    private static final long RETRY_TIMEOUT_MS = 60_000;

    private final CommitLog log;
    private final ShardState state;
    private final int retainedListBytesMax;
    private final ReadScratch scratch = new ReadScratch();
    private final IndexEntries entry = new IndexEntries(1);
    private final MessageRecord record = new MessageRecord();
    private final MessageCopier copier = new MessageCopier();
    private final ReadScratch scanScratch = new ReadScratch();
    private final ReadScratch versionScratch = new ReadScratch();
    private final SkippableChunks chunks = new SkippableChunks();
    private volatile @Nullable CompactionScan scan;
    private boolean moving;

    /** By queue number, the moved messages whose size in the log may have changed. */
    private final Map<Integer, Long> resizedCounts = new HashMap<>();

    private final BatchCopier batchCopier;
    private final MessageSizes scanSizes;
    private final MarkerOutcomes.Lookup markerLookup;

    /** The markers that the current command moves after its messages. */
    private final List<MovedMarker> markers = new ArrayList<>();

    /** The position of the last batch whose messages are moved singly. */
    private long splitBatchPosition = -1;

    /** The position that the index has for the batch that was just moved whole or dropped as corrupt. */
    private long finishedBatchPosition = -1;
    /** Whether the scan was begun by {@link #scanRetained}. */
    private boolean movesAll;
    /** Whether the cursor is on a retained message that still has to be moved. */
    private boolean hasCurrent;
    /** The next retry time and the retry deadline after a read error; 0 if there was none. */
    private long nextRetryMs;

    private long retryDeadlineMs;
    private long blockedPosition = -1;
    private boolean isBlocked;
    /**
     * The number of transactional messages that the current command has moved. Moving one may require reading a whole
     * log entry.
     */
    private int committedCount;

    /** The work that the current command has spent on batches whose messages it moves singly. */
    private long splitBytes;

    public Compaction(CommitLog log, ShardState state) {
        this(log, state, RETAINED_LIST_BYTES_MAX);
    }

    Compaction(CommitLog log, ShardState state, int retainedListBytesMax) {
        this.log = log;
        this.state = state;
        this.markerLookup = new MarkerOutcomes(log.reader()).lookup(scratch);
        this.batchCopier = new BatchCopier(log);
        this.scanSizes = new MessageSizes(log.queues(), log.reader(), scanScratch);
        this.retainedListBytesMax = retainedListBytesMax;
    }

    /** Runs one step of the pending scan on the log's background thread, and returns whether more work may remain. */
    public boolean scan() {
        CompactionScan current = scan;
        if (current == null || current.isDone()) {
            return false;
        }
        current.work(scanSizes, scanScratch, versionScratch);
        return true;
    }

    /**
     * Returns how far retention may trim. A call with a new position starts a background scan, so call again later for
     * the result.
     *
     * @param startPosition the current start of the log
     * @param position the start that retention wants
     * @return a scanned position at or before {@code position}; {@code startPosition} if the scan is unfinished or
     *     almost everything would have to be moved
     */
    public long scannedPosition(long startPosition, long position) {
        int[] queueNos = state.topics().compactedQueues();
        CompactionScan current = scan;
        if (queueNos.length == 0) {
            scan = null;
            return position;
        }
        if (current == null || !current.covers(queueNos, startPosition, position)) {
            begin(queueNos, position);
            return startPosition;
        }
        if (!current.isDone()) {
            return startPosition;
        }
        if (current.liveBytes() <= MOVED_SHARE_MAX * (current.before() - startPosition)) {
            return current.before();
        }
        if (position > current.before()) {
            begin(queueNos, position);
        }
        return startPosition;
    }

    private void begin(int[] queueNos, long before) {
        movesAll = false;
        Liveness liveness = Liveness.of(queueNos, queueNo -> Long.MAX_VALUE);
        begin(new CompactionScan(log, liveness, 0, before, retainedListBytesMax, chunks));
    }

    private void begin(CompactionScan next) {
        if (!log.movesSettled()) {
            next.distrustChunks();
        }
        scan = next;
        finishedBatchPosition = -1;
        moving = false;
        isBlocked = false;
        log.wakeBackground();
    }

    /** Begins a scan after which {@link #relocate} moves every live, readable message of a range, except half messages. */
    public void scanRetained(Liveness liveness, long begin, long end) {
        movesAll = true;
        begin(new CompactionScan(log, liveness, begin, end, retainedListBytesMax, chunks));
    }

    /**
     * The result of a scan.
     *
     * @param bytes the size of the messages to move
     * @param keptBytes the part of {@code bytes} that is not subject to compaction
     * @param cost the work that the scan took, as a number of index entries
     * @param hasObsolete whether compaction leaves a message out
     */
    public record Found(long bytes, long keptBytes, long cost, boolean hasObsolete) {}

    /** Returns the result of the scan, or null while it is running. */
    public @Nullable Found found() {
        CompactionScan current = scan;
        return current == null || !current.isDone()
                ? null
                : new Found(current.liveBytes(), current.keptBytes(), current.cost(), current.hasObsolete());
    }

    /**
     * Returns the position of the last message that stayed unreadable beyond the retry timeout and so blocked a trim,
     * or -1 if there is none.
     */
    public long blockedPosition() {
        return blockedPosition;
    }

    /** Returns whether a message of the current scan has stayed unreadable beyond the retry timeout. */
    public boolean isBlocked() {
        return isBlocked;
    }

    /** Returns whether {@link #relocate} may move a message. */
    public boolean hasMoves() {
        CompactionScan current = scan;
        return current != null && (!current.isDone() || current.hasRetained());
    }

    /**
     * Returns, by queue number, how many messages moves may have resized since the last call. They are reported again
     * until the index has their new sizes.
     */
    public Map<Integer, Long> takeResizedCounts() {
        Map<Integer, Long> counts = Map.copyOf(resizedCounts);
        if (log.movesSettled()) {
            resizedCounts.clear();
        }
        return counts;
    }

    /** Returns whether {@link #relocate} would move all live messages before this position. */
    public boolean movesAllBefore(long position) {
        CompactionScan current = scan;
        return movesAll && current != null && current.before() == position;
    }

    /** Discards the scan. The log must not be trimmed without a new one. */
    public void cancel() {
        scan = null;
    }

    @Override
    public boolean relocate(long before, Consumer<Command> executor) {
        CompactionScan current = scan;
        if (current == null || current.before() != before) {
            return true;
        }
        if (!current.isDone() || (current.hasRetained() && !log.acceptsMoves())) {
            return false;
        }
        if (!moving) {
            moving = true;
            nextRetryMs = 0;
            retryDeadlineMs = 0;
            hasCurrent = current.retained().advance();
        }
        if (hasCurrent) {
            Command moves = new InternalCommand(decision -> move(decision, current));
            executor.accept(moves);
            if (moves.isRejected()) {
                // The rejected command wrote nothing, but it has already consumed some scan results. Scan again.
                begin(current.again());
            }
            return false;
        }
        if (current.hasRetained() && !log.movesSettled()) {
            return false;
        }
        if (!current.isComplete()) {
            begin(current.again());
            return false;
        }
        scan = null;
        return true;
    }

    private void move(Decision decision, CompactionScan current) {
        if (decision.nowMs() < nextRetryMs) {
            return;
        }
        RetainedOffsets retained = current.retained();
        long bytes = 0;
        int countMax = movesAll ? RETAINED_COUNT_MAX : COUNT_MAX;
        committedCount = 0;
        splitBytes = 0;
        markers.clear();

        for (int i = 0;
                i < countMax && committedCount < COUNT_MAX && hasCurrent && bytes + splitBytes < BYTES_MAX;
                i++) {
            long movedBytes = move(decision, retained.queueNo(), retained.offset(), current);
            if (movedBytes < 0) {
                break;
            }
            bytes += movedBytes;
            hasCurrent = skipFinished(current);
        }
        markers.forEach(decision::moveMarker);
    }

    /** Advances to the next message that is not in the finished batch, and returns whether there is one. */
    private boolean skipFinished(CompactionScan current) {
        RetainedOffsets retained = current.retained();
        boolean hasNext = retained.advance();
        while (hasNext
                && finishedBatchPosition >= 0
                && current.findLive(retained.queueNo(), retained.offset(), entry)
                && entry.recordPosition(0) == finishedBatchPosition) {
            hasNext = retained.advance();
        }
        finishedBatchPosition = -1;
        return hasNext;
    }

    /** Returns the work done in bytes, or -1 to retry later. */
    private long moveMarker(Decision decision, int queueNo, long offset) {
        if (!hasSpace(MessageSizes.MARKER_BYTES) || !log.queues().prepareMove(queueNo, offset, 1)) {
            return -1;
        }
        long readBefore = markerLookup.readBytes();
        TransactionMarker marker = markerLookup.marker(offset, entry.position(0));
        if (marker != null) {
            markers.add(new MovedMarker(queueNo, offset, marker.producerId(), marker.isCommit(), marker.timeMs()));
            retryDeadlineMs = 0;
        } else if (shouldRetry(decision.nowMs())) {
            return -1;
        }
        return MessageSizes.MARKER_BYTES + (markerLookup.readBytes() - readBefore) / READ_BYTES_PER_MOVED_BYTE;
    }

    /** Returns the work done in bytes; 0 if the messages are to be moved singly; -1 if the disk is full. */
    private long moveBatch(Decision decision, MessageRecord batch, int queueNo) {
        BatchCopier.Copy copy = batchCopier.copy(queueNo, entry, batch);
        int workBytes = Math.max(batch.length(), StoredBatch.recordsBytes(batch) / COMPRESSION_RATIO_MAX);
        if (copy == null) {
            splitBatchPosition = batch.position();
            splitBytes += workBytes;
            return 0;
        }
        if (!hasSpace(copy.logBytes()) || !copy.prepareIndex(log.queues())) {
            return -1;
        }
        copy.append(decision);
        if (copy.batch().flag() != batch.flag()) {
            resizedCounts.merge(queueNo, (long) copy.summary().count(), Long::sum);
        }
        finishedBatchPosition = batch.position();
        retryDeadlineMs = 0;
        return workBytes;
    }

    /** Leaves space for a purge, which is how an operator frees a full disk. */
    private boolean hasSpace(long copyBytes) {
        return log.hasSpace(
                copyBytes
                        + (long) markers.size() * MessageSizes.MARKER_BYTES
                        + (movesAll ? 2 * Decision.RECORDS_BYTES : 0),
                true);
    }

    /**
     * Returns the bytes moved; 0 if the message need not or cannot be moved; -1 to retry later (disk full or read
     * error).
     */
    private long move(Decision decision, int queueNo, long offset, CompactionScan current) {
        boolean exists =
                (movesAll ? state.topics().isLive(queueNo) : state.topics().isCompacted(queueNo))
                        && current.findLive(queueNo, offset, entry);
        if (!exists) {
            return 0;
        }
        if (entry.isMarker(0)) {
            return moveMarker(decision, queueNo, offset);
        }
        if (entry.isBatched(0) && entry.recordPosition(0) != splitBatchPosition) {
            Long movedBytes = log.reader().readBatch(entry, 0, scratch, batch -> moveBatch(decision, batch, queueNo));
            if (movedBytes != null && movedBytes != 0) {
                return movedBytes;
            }
        }
        int size = entry.isBatched(0) ? exactSize() : entry.size(0);
        long copyBytes = CommandLimits.messageBytes(size, MessageCopier.KEYS_MAX + 1 + FormerPosition.KEYS_MAX);
        if (!hasSpace(copyBytes) || !log.queues().prepareMove(queueNo, offset, 1)) {
            return -1;
        }
        ReadStatus status = log.reader()
                .readEntry(
                        entry,
                        0,
                        (buffer, index, length, recordOffset) -> {
                            decision.move(message(buffer, index, length, queueNo), queueNo);
                            return true;
                        },
                        scratch);
        // a cluster repairs a corrupt message from a replica within seconds
        boolean mayRecover = status == ReadStatus.UNREADABLE || (movesAll && status == ReadStatus.DAMAGED);
        if (mayRecover && shouldRetry(decision.nowMs())) {
            return -1;
        }
        if (movesAll && status == ReadStatus.UNREADABLE && log.hasHeadroom(copyBytes)) {
            blockedPosition = entry.position(0);
            isBlocked = true;
            nextRetryMs = decision.nowMs() + RETRY_TIMEOUT_MS;
            return -1;
        }
        if (status == ReadStatus.READ) {
            if (movesAll) {
                resizedCounts.merge(queueNo, 1L, Long::sum);
            }
            retryDeadlineMs = 0;
            return size;
        }
        // Reading the batch again for each of its other messages would block the shard.
        finishedBatchPosition = status == ReadStatus.DAMAGED && entry.isBatched(0) ? entry.recordPosition(0) : -1;
        return 0;
    }

    private int exactSize() {
        var size = new MutableInteger();
        ReadStatus _ = log.reader()
                .readEntry(entry, 0, (buffer, index, length, offset) -> size.addAndGet(length) > 0, scratch);
        return size.get();
    }

    private boolean shouldRetry(long nowMs) {
        if (retryDeadlineMs == 0) {
            retryDeadlineMs = nowMs + RETRY_TIMEOUT_MS;
        }
        nextRetryMs = nowMs + RETRY_INTERVAL_MS;
        return nowMs < retryDeadlineMs;
    }

    private EncodedMessage message(DirectBuffer buffer, int index, int length, int queueNo) {
        record.wrap(buffer, index, length);
        committedCount += FormerPosition.isCommitted(record) ? 1 : 0;
        long origin = FormerPosition.origin(log.reader(), log.queues(), queueNo, record);
        long[] keyHashes = FormerPosition.with(copier.keyHashes(record), record, origin);
        String key = state.isCompactedOnTrim(queueNo) ? CompactionKey.of(record) : null;
        if (key != null) {
            keyHashes = CompactionKey.with(keyHashes, CompactionKey.hash(queueNo, key));
        }
        return new EncodedMessage(buffer, index, length, entry.tagHash(0), keyHashes);
    }
}
