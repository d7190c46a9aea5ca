package io.ternmq.shard.retention;

import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.compaction.Compaction;
import java.util.function.LongPredicate;

/**
 * The retained messages of one queue, counted incrementally from its index. Used only by the running {@link Survey}, or
 * by the shard thread between surveys.
 */
final class QueueTally {
    private static final long UNKNOWN = -1;
    private static final ReadLimits ONE = new ReadLimits(1, 1, 1 << 16);

    private final int queueNo;
    private long first;
    private long end;
    private long count;
    private long bytes;
    /**
     * A lower bound of the store times of the messages from offset {@code first} on. While this time is within the
     * retention period, no message has expired, so the log need not be read.
     */
    private long oldestMs = UNKNOWN;

    /** The log, with the buffers that all tallies share. */
    record Source(CommitLog log, IndexEntries entries, ReadScratch scratch, MessageRecord record) {}

    QueueTally(int queueNo) {
        this.queueNo = queueNo;
    }

    /** Returns the first offset that is to be retained. */
    long first() {
        return first;
    }

    /** Returns the size of the retained messages in the log. */
    long logBytes() {
        return bytes + count * Compaction.ROW_BYTES;
    }

    long oldestMs() {
        return oldestMs;
    }

    /** Counts the next batch of messages before the offset, and returns whether all of them are now counted. */
    boolean countTo(long offset, Source source) {
        IndexEntries entries = source.entries();
        int copied = end < offset ? source.log().queues().copy(queueNo, end, entries.capacity(), entries) : 0;
        if (restartIfOvertaken(source)) {
            return false;
        }
        for (int i = 0; i < copied; i++) {
            count += entries.isHole(i) ? 0 : 1;
            bytes += entries.size(i);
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
        first = min;
        end = min;
        count = 0;
        bytes = 0;
        return true;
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
            if (entries.offset(i) >= end || (entries.offset(i) >= offset && bytes - entries.size(i) < bytesMax)) {
                return true;
            }
            count -= entries.isHole(i) ? 0 : 1;
            bytes -= entries.size(i);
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
                sum += entries.isHole(i) ? 0 : entries.size(i) + Compaction.ROW_BYTES;
            }
            next = entries.firstOffset() + entries.count();
        }
        return sum;
    }

    /**
     * Returns the offset after the last counted message that has expired. Store times never decrease within a queue.
     * Only a message with a valid checksum is trusted, because a corrupt time could be anything.
     */
    long expiredEnd(LongPredicate isExpired, Source source) {
        if (oldestMs != UNKNOWN && !isExpired.test(oldestMs)) {
            return first;
        }
        long low = first;
        long high = end;
        boolean isBounded = false;
        for (long step = 1; low < high; step = isBounded ? step : 2 * step) {
            long probe = isBounded ? (low + high) >>> 1 : Math.min(high, low + step) - 1;
            long[] found = read(probe, source);
            if (probe == first && found[0] == first) {
                oldestMs = found[1];
            }
            if (found[0] != UNKNOWN && found[0] < high && isExpired.test(found[1])) {
                low = found[0] + 1;
            } else {
                high = probe;
                isBounded = true;
            }
        }
        return low;
    }

    /** Returns the offset and store time of the first valid message from an offset on, or {@link #UNKNOWN}. */
    private long[] read(long from, Source source) {
        long[] found = {UNKNOWN, UNKNOWN};
        source.log()
                .reader()
                .read(
                        queueNo,
                        from,
                        ONE,
                        TagFilter.ALL,
                        (buffer, index, length, offset) -> {
                            found[0] = offset;
                            found[1] =
                                    source.record().wrap(buffer, index, length).storeTimestamp();
                            return true;
                        },
                        source.scratch());
        return found;
    }
}
