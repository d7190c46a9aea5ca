package io.ternmq.broker.admin;

import io.ternmq.log.LogReader;
import io.ternmq.log.ReadScratch;
import org.agrona.collections.Long2LongHashMap;

/**
 * Caches the store times of messages from one lag computation (a round) to the next, because the offsets of most
 * lagging groups do not change between rounds. Not thread-safe.
 */
final class StoreTimeCache {
    private static final long UNKNOWN = Long.MIN_VALUE;
    private static final int OFFSET_BITS = 40;
    private static final long OFFSET_MAX = (1L << OFFSET_BITS) - 1;
    private static final int QUEUE_MAX = (1 << (Long.SIZE - OFFSET_BITS - 1)) - 1;

    private final LogReader reader;
    private Long2LongHashMap previous = new Long2LongHashMap(UNKNOWN);
    private Long2LongHashMap current = new Long2LongHashMap(UNKNOWN);

    StoreTimeCache(LogReader reader) {
        this.reader = reader;
    }

    /**
     * Starts a round. Cached entries that are not looked up during this round are evicted when the next round starts.
     */
    void beginRound() {
        previous = current;
        current = new Long2LongHashMap(UNKNOWN);
    }

    /** Returns the store time in epoch milliseconds; -1 if there is no such message. */
    long of(int queueNo, long offset, ReadScratch scratch) {
        if (queueNo > QUEUE_MAX || offset > OFFSET_MAX) {
            return reader.storeTimeMs(queueNo, offset, scratch);
        }
        long key = ((long) queueNo << OFFSET_BITS) | offset;
        long known = current.get(key);
        if (known == UNKNOWN) {
            known = previous.get(key);
            known = known == UNKNOWN ? reader.storeTimeMs(queueNo, offset, scratch) : known;
            if (known >= 0) {
                current.put(key, known);
            }
        }
        return known;
    }
}
