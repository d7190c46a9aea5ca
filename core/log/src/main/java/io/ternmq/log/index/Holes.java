package io.ternmq.log.index;

/** Finds the offsets that have no message, as compaction and transactions leave them. Thread-safe. */
public final class Holes {
    /** In scanned entries. Limits a search to milliseconds, because the shard thread searches too. */
    private static final int COST_MAX = 1 << 22;

    private static final int COPY_COST = 32;
    private static final int BATCH_COUNT = 1_024;

    private Holes() {}

    /**
     * Returns the offset of the first readable message from an offset on, or else the queue's max offset, but never
     * less than the given one. After {@link #COST_MAX}, the result is still a hole.
     */
    public static long skip(QueueIndex queues, int queueNo, long from) {
        IndexEntries entry = new IndexEntries(1);
        long offset = from;
        for (int cost = 0; cost < COST_MAX; cost += COPY_COST + entry.skippedCount()) {
            if (queues.copy(queueNo, offset, 1, entry) == 0 || !entry.isHole(0)) {
                return entry.firstOffset();
            }
            offset = entry.firstOffset() + 1;
        }
        return offset;
    }

    /** Returns the offset of the last readable message, or less than the queue's min offset if there is none. */
    public static long lastMessage(QueueIndex queues, int queueNo) {
        long low = queues.minOffset(queueNo);
        long high = queues.maxOffset(queueNo);
        for (long probe = high - 1; low < high; probe = (low + high) >>> 1) {
            long found = skip(queues, queueNo, probe);
            if (found < high) {
                low = found + 1;
            } else {
                high = probe;
            }
        }
        return low - 1;
    }

    /** Counts the retained offsets of a range that have no readable message. Reads all their entries. */
    public static long count(QueueIndex queues, int queueNo, long from, long to) {
        long begin = Math.max(from, queues.minOffset(queueNo));
        long end = Math.min(to, queues.maxOffset(queueNo));
        if (begin >= end) {
            return 0;
        }
        IndexEntries entries = new IndexEntries(BATCH_COUNT);
        long holes = end - begin;
        for (long offset = begin; offset < end && queues.copy(queueNo, offset, BATCH_COUNT, entries) > 0; ) {
            for (int i = 0; i < entries.count() && entries.offset(i) < end; i++) {
                holes -= entries.isHole(i) ? 0 : 1;
            }
            offset = entries.firstOffset() + entries.count();
        }
        return holes;
    }

    /**
     * Counts the holes of a range, except those that corruption has left. Among moved messages all holes count, because
     * their cause is no longer known.
     */
    public static long countRemoved(QueueIndex queues, int queueNo, long from, long to) {
        IndexEntries entry = new IndexEntries(1);
        long end = Math.min(to, queues.maxOffset(queueNo));
        long count = 0;
        for (long offset = Math.max(from, queues.minOffset(queueNo)); offset < end; ) {
            boolean isHole = queues.copy(queueNo, offset, 1, entry) == 1 && entry.isHole(0);
            long found = Math.min(end, entry.firstOffset());
            count += Math.max(0, found - Math.max(offset, queues.minOffset(queueNo)));
            if (isHole
                    && found < end
                    && (entry.crc(0) == BlockLayout.MARKER
                            || found < queues.movedEnd(queueNo)
                            || queues.isRemoved(queueNo, found))) {
                count++;
            }
            offset = found + 1;
        }
        return count;
    }
}
