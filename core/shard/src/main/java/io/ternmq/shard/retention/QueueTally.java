package io.ternmq.shard.retention;

import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.shard.compaction.AgeSearch;
import io.ternmq.shard.compaction.Compaction;
import io.ternmq.shard.compaction.WholeBatches;
import java.util.function.LongPredicate;

/**
 * The retained messages of one queue, counted incrementally from its index. Used only by the running {@link Survey}, or
 * by the shard thread between surveys.
 */
final class QueueTally {
    private final int queueNo;
    private final AgeSearch ages;
    private long first;
    private long end;
    private long logBytes;
    private long bytes;

    /** Messages grow when they are moved out of their batch. If some may be, the log's next trim causes a recount. */
    private long recountAfterStart = Long.MAX_VALUE;

    /** The log, with the buffers that all tallies share. */
    record Source(CommitLog log, IndexEntries entries, ReadScratch scratch, WholeBatches wholeBatches) {}

    QueueTally(int queueNo) {
        this.queueNo = queueNo;
        this.ages = new AgeSearch(queueNo);
    }

    /** Returns the first offset that is to be retained. */
    long first() {
        return first;
    }

    /** Returns the size of the retained messages in the log. */
    long logBytes() {
        return logBytes;
    }

    long oldestMs() {
        return ages.oldestMs();
    }

    /** Counts the next batch of messages before the offset, and returns whether all of them are now counted. */
    boolean countTo(long offset, Source source) {
        long startPosition = source.log().startPosition();
        if (startPosition > recountAfterStart) {
            restartAt(first);
        }
        source.wholeBatches().forget();
        IndexEntries entries = source.entries();
        int copied = end < offset ? source.log().queues().copy(queueNo, end, entries.capacity(), entries) : 0;
        if (restartIfOvertaken(source)) {
            return false;
        }
        for (int i = 0; i < copied; i++) {
            logBytes += Compaction.logBytes(entries, i);
            bytes += entries.retainedBytes(i);
            if (recountAfterStart > startPosition
                    && entries.isBatched(i)
                    && !source.wholeBatches().include(source.log().queues(), queueNo, entries, i)) {
                recountAfterStart = startPosition;
            }
        }
        end = copied == 0 ? end : entries.firstOffset() + copied;
        return copied == 0 || end >= offset;
    }

    /** Restarts the count after a purge or trim, because the sizes of deleted messages can no longer be subtracted. */
    private boolean restartIfOvertaken(Source source) {
        long min = source.log().queues().minOffset(queueNo);
        if (min <= first) {
            return false;
        }
        restartAt(min);
        return true;
    }

    private void restartAt(long offset) {
        first = offset;
        end = offset;
        logBytes = 0;
        bytes = 0;
        recountAfterStart = Long.MAX_VALUE;
    }

    /**
     * Removes the next batch of oldest messages from the count. A message is removed if it is before the offset, or if
     * at least {@code bytesMax} bytes remain without it.
     *
     * @return whether no more are to be dropped
     */
    boolean drop(long offset, long bytesMax, Source source) {
        if (first >= end || (first >= offset && bytes <= bytesMax)) {
            return true;
        }
        IndexEntries entries = source.entries();
        int copied = source.log().queues().copy(queueNo, first, entries.capacity(), entries);
        if (restartIfOvertaken(source)) {
            return true;
        }
        for (int i = 0; i < copied; i++) {
            if (entries.offset(i) >= end
                    || (entries.offset(i) >= offset && bytes - entries.retainedBytes(i) < bytesMax)) {
                return true;
            }
            logBytes -= Compaction.logBytes(entries, i);
            bytes -= entries.retainedBytes(i);
            first = entries.offset(i) + 1;
        }
        return copied == 0;
    }

    /**
     * Returns the log size of the retained messages before the offset. Stops counting once the given size is exceeded.
     */
    long logBytesBefore(long offset, long bytesMax, Source source) {
        IndexEntries entries = source.entries();
        long sum = 0;
        long next = first;
        while (next < offset
                && sum <= bytesMax
                && source.log().queues().copy(queueNo, next, entries.capacity(), entries) > 0) {
            for (int i = 0; i < entries.count() && entries.offset(i) < offset; i++) {
                sum += Compaction.logBytes(entries, i);
            }
            next = entries.firstOffset() + entries.count();
        }
        return sum;
    }

    /** Returns the offset after the last counted message that has expired. */
    long expiredEnd(LongPredicate isExpired, Source source) {
        return ages.oldEnd(first, end, isExpired, source.log().reader(), source.scratch());
    }
}
