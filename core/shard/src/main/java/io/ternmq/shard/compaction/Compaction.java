package io.ternmq.shard.compaction;

import io.ternmq.log.CommandLimits;
import io.ternmq.log.CommitLog;
import io.ternmq.log.LogReader.ReadStatus;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.CompactionKey;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.FormerPosition;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.copy.MessageCopier;
import io.ternmq.shard.copy.Relocator;
import io.ternmq.shard.state.ShardState;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Preserves the latest message per key when retention deletes part of the log. It scans that part and moves the
 * messages to keep, which means copying them to the end of the log with unchanged queue offsets. Shard thread only,
 * except {@link #scan}.
 */
public final class Compaction implements Relocator {
    /** Compaction is skipped if more than this fraction of the range would have to be moved. */
    private static final double MOVED_SHARE_MAX = 0.75;
    /** The maximum size in bytes of the list of messages to move. Each message takes one or two bytes in the list. */
    static final int RETAINED_LIST_BYTES_MAX = 4 * 1024 * 1024;
    /**
     * Limits per command, because each move reads from the oldest part of the log. The last message may exceed the
     * byte limit.
     */
    private static final int COUNT_MAX = 64;

    private static final long BYTES_MAX = 256 * 1024;
    /** Retry interval and timeout for read errors; after the timeout the message counts as corrupt and is dropped. */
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
    private volatile @Nullable CompactionScan scan;
    private boolean moving;
    /** Whether the cursor is on a retained message that still has to be moved. */
    private boolean hasCurrent;
    /** The next retry time and the retry deadline after a read error; 0 if there was none. */
    private long nextRetryMs;

    private long retryDeadlineMs;

    public Compaction(CommitLog log, ShardState state) {
        this(log, state, RETAINED_LIST_BYTES_MAX);
    }

    Compaction(CommitLog log, ShardState state, int retainedListBytesMax) {
        this.log = log;
        this.state = state;
        this.retainedListBytesMax = retainedListBytesMax;
    }

    /** Runs one step of the pending scan on the log's background thread, and returns whether more work may remain. */
    public boolean scan() {
        CompactionScan current = scan;
        if (current == null || current.isDone()) {
            return false;
        }
        current.work(scanScratch, versionScratch);
        return true;
    }

    /**
     * Returns how far retention may trim. A new position starts an asynchronous scan, so the caller must poll.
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
        scan = new CompactionScan(log, queueNos, before, retainedListBytesMax);
        moving = false;
        log.wakeBackground();
    }

    @Override
    public boolean relocate(long before, Consumer<Command> executor) {
        CompactionScan current = scan;
        if (current == null || current.before() != before) {
            return true;
        }
        if (!current.isDone() || !log.acceptsMoves()) {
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
                begin(current.queueNos(), before); // nothing was written, but the cursor has advanced
            }
            return false;
        }
        if (!log.movesSettled()) {
            return false;
        }
        if (!current.isComplete()) {
            begin(current.queueNos(), before);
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
        for (int i = 0; i < COUNT_MAX && hasCurrent && bytes < BYTES_MAX; i++) {
            long movedBytes = move(decision, retained.queueNo(), retained.offset(), current.before());
            if (movedBytes < 0) {
                return;
            }
            bytes += movedBytes;
            hasCurrent = retained.advance();
        }
    }

    /**
     * Returns the bytes moved; 0 if the message need not or cannot be moved; -1 to retry later (disk full or read
     * error).
     */
    private long move(Decision decision, int queueNo, long offset, long before) {
        boolean exists = decision.state().topics().isCompacted(queueNo)
                && log.queues().copy(queueNo, offset, 1, entry) == 1
                && entry.firstOffset() == offset
                && !entry.isHole(0)
                && entry.position(0) < before;
        if (!exists) {
            return 0;
        }
        int size = entry.size(0);
        if (!log.hasSpace(
                CommandLimits.messageBytes(size, MessageCopier.KEYS_MAX + 1 + FormerPosition.KEYS_MAX), true)) {
            return -1;
        }
        ReadStatus readStatus = log.reader()
                .readEntry(
                        entry,
                        0,
                        (buffer, index, length, recordOffset) -> {
                            decision.move(message(buffer, index, length, queueNo), queueNo);
                            return true;
                        },
                        scratch);
        if (readStatus == ReadStatus.UNREADABLE && shouldRetry(decision.nowMs())) {
            return -1;
        }
        if (readStatus == ReadStatus.READ) {
            retryDeadlineMs = 0;
            return size;
        }
        return 0;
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
        long[] keyHashes = FormerPosition.with(copier.keyHashes(record), record);
        String key = CompactionKey.of(record);
        if (key != null) {
            keyHashes = CompactionKey.with(keyHashes, CompactionKey.hash(queueNo, key));
        }
        return new EncodedMessage(buffer, index, length, entry.tagHash(0), keyHashes);
    }
}
