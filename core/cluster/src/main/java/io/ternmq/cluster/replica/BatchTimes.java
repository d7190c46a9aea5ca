package io.ternmq.cluster.replica;

/**
 * Samples the commit time of one batch every {@value #INTERVAL_MS} ms over the last few minutes, to compute follower
 * lag. If a follower is behind even the oldest sample, the computed lag is a lower bound. Thread-safe.
 */
final class BatchTimes {
    private static final int INTERVAL_MS = 250;
    private static final int COUNT_MAX = 2_048;

    private final long[] indexes = new long[COUNT_MAX];
    private final long[] timesMs = new long[COUNT_MAX];
    private long count;
    /**
     * When the next sample is due. Only the committing thread uses this field, so a batch that is not sampled takes no
     * lock.
     */
    private long nextMs;

    /** Called only by the committing thread. */
    void committed(long index, long nowMs) {
        if (nowMs >= nextMs || nowMs < nextMs - INTERVAL_MS) {
            nextMs = nowMs + INTERVAL_MS;
            add(index, nowMs);
        }
    }

    private synchronized void add(long index, long nowMs) {
        int slot = (int) (count % COUNT_MAX);
        indexes[slot] = index;
        timesMs[slot] = nowMs;
        count++;
    }

    /** Finds the first sampled batch after {@code index}, and returns the time since its commit; 0 if there is none. */
    synchronized long lagMs(long index, long nowMs) {
        long lagMs = 0;
        for (long i = count - 1; i >= Math.max(0, count - COUNT_MAX); i--) {
            int slot = (int) (i % COUNT_MAX);
            if (indexes[slot] <= index) {
                break;
            }
            lagMs = Math.max(0, nowMs - timesMs[slot]);
        }
        return lagMs;
    }
}
