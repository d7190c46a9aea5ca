package io.ternmq.log;

import io.ternmq.log.append.Indexes;
import io.ternmq.log.index.TimeChunk;
import io.ternmq.log.index.TimeIndex;
import io.ternmq.protocol.batch.StoredBatch;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordSink;
import org.agrona.DirectBuffer;

/**
 * Finds a message by its producer's timestamp, which may be in any order. A pass reads the chunks that may reach a
 * threshold, and tells the {@link TimeIndex} about those that did not. Bounds may be those of deleted messages, so a
 * search for the greatest timestamp lowers its threshold from bound to bound until a pass has a match. One thread at a
 * time.
 */
public final class TimeSearch {
    public static final long NONE = -1;

    private static final int STEP_COUNT_MAX = 4_096;
    private static final int STEP_BYTES_MAX = 1 << 20;

    private final LogReader reader;
    private final Indexes indexes;
    private final int queueNo;
    private final boolean wantsGreatest;
    private final long endOffset;
    private long thresholdMs;
    private long nextOffset;
    private long matchOffset = NONE;
    private long matchMs = NONE;
    private boolean isDone;

    TimeSearch(LogReader reader, Indexes indexes, int queueNo, boolean wantsGreatest, long thresholdMs) {
        this.reader = reader;
        this.indexes = indexes;
        this.queueNo = queueNo;
        this.wantsGreatest = wantsGreatest;
        this.thresholdMs = thresholdMs;
        this.endOffset = indexes.queues().highWatermark(queueNo);
    }

    /** Returns the offset of the message found, or {@link #NONE}. */
    public long offset() {
        return matchOffset;
    }

    /** Returns its timestamp in epoch milliseconds, or {@link #NONE}. */
    public long timestampMs() {
        return matchMs;
    }

    /** Reads about a megabyte at most, and returns whether the search has ended. */
    public boolean step(ReadScratch scratch) {
        long first = indexes.queues().minOffset(queueNo);
        TimeChunk chunk = indexes.times().next(queueNo, Math.max(nextOffset, first), thresholdMs);
        if (chunk.begin() < endOffset && read(chunk, scratch)) {
            return isDone;
        }
        if (!wantsGreatest || matchOffset != NONE || thresholdMs == Long.MIN_VALUE) {
            return true;
        }
        thresholdMs = indexes.times().greatestBelow(queueNo, first, thresholdMs);
        nextOffset = 0;
        return false;
    }

    /** Returns false if the queue was deleted. */
    private boolean read(TimeChunk chunk, ReadScratch scratch) {
        int count = (int) Math.min(STEP_COUNT_MAX, Math.min(chunk.end(), endOffset) - chunk.begin());
        var step = new Step();
        ReadResult result = reader.readUncommitted(
                queueNo, chunk.begin(), new ReadLimits(count, STEP_BYTES_MAX, count), step, scratch);
        nextOffset = result.nextOffset();
        if (!step.hasMatch && result.corruptCount() == 0 && nextOffset > chunk.begin()) {
            indexes.times().put(queueNo, new TimeChunk(chunk.begin(), nextOffset, step.maxMs, result.bytes()));
        }
        return result.end() != ReadResult.End.BEHIND_MAX
                && (result.end() != ReadResult.End.QUEUE_END || nextOffset > chunk.begin());
    }

    private final class Step implements RecordSink {
        private final MessageRecord record = new MessageRecord();
        private long maxMs = Long.MIN_VALUE;
        private boolean hasMatch;

        @Override
        public boolean takesBatches() {
            return true;
        }

        /** A batch's record has its greatest timestamp, which spares decompressing it. */
        @Override
        public int acceptBatch(MessageRecord batch, long offset, int countLeft) {
            if (batch.bornTimestamp() >= thresholdMs) {
                return 0;
            }
            maxMs = Math.max(maxMs, batch.bornTimestamp());
            return (int) (StoredBatch.endOffset(batch) - offset);
        }

        @Override
        public boolean accept(DirectBuffer buffer, int index, int length, long offset) {
            long bornMs = record.wrap(buffer, index, length).bornTimestamp();
            maxMs = Math.max(maxMs, bornMs);
            if (bornMs >= thresholdMs) {
                hasMatch = true;
                matchOffset = offset;
                matchMs = bornMs;
                isDone = !wantsGreatest || bornMs == Long.MAX_VALUE;
                thresholdMs = isDone ? bornMs : bornMs + 1;
            }
            return !isDone;
        }
    }
}
