package io.ternmq.shard.compaction;

import io.ternmq.log.LogReader;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordSink;
import java.util.function.LongPredicate;

/** Finds where a queue's old messages end. The start of the searched range must never decrease. Not thread-safe. */
public final class AgeSearch {
    public static final long UNKNOWN = -1;

    private static final ReadLimits NEXT_MESSAGE = new ReadLimits(1, 1, Integer.MAX_VALUE);

    private final int queueNo;
    private long oldestMs = UNKNOWN;

    public AgeSearch(int queueNo) {
        this.queueNo = queueNo;
    }

    /** Returns a lower bound of the store times in the last range, or {@link #UNKNOWN}. */
    public long oldestMs() {
        return oldestMs;
    }

    /**
     * Returns the offset after the last old message of a range. Store times never decrease within a queue. Only a
     * message with a valid checksum is trusted, because a corrupt time could be anything.
     */
    public long oldEnd(long first, long end, LongPredicate isOld, LogReader reader, ReadScratch scratch) {
        if (oldestMs != UNKNOWN && !isOld.test(oldestMs)) {
            return first;
        }
        long low = first;
        long high = end;
        boolean isBounded = false;
        for (long step = 1; low < high; step = isBounded ? step : 2 * step) {
            long probe = isBounded ? (low + high) >>> 1 : Math.min(high, low + step) - 1;
            long[] found = {UNKNOWN, UNKNOWN};
            RecordSink sink = (buffer, index, length, offset) -> {
                found[0] = offset;
                found[1] = new MessageRecord().wrap(buffer, index, length).storeTimestamp();
                return true;
            };
            if (reader.readUncommitted(queueNo, probe, NEXT_MESSAGE, sink, scratch)
                                    .corruptCount()
                            == 0
                    && probe == first) {
                oldestMs = found[1];
            }
            if (found[0] != UNKNOWN && found[0] < high && isOld.test(found[1])) {
                low = found[0] + 1;
            } else {
                high = probe;
                isBounded = true;
            }
        }
        return low;
    }
}
