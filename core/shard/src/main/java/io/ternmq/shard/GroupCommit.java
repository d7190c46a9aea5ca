package io.ternmq.shard;

import org.agrona.concurrent.NanoClock;

/**
 * Decides how long a batch waits for more producers before an fsync.
 *
 * <p>Producers acknowledged after the last fsync are likely to send again immediately, but need time to wake up. If
 * the next fsync started without them, they would have to wait for all of it, and the producers would split
 * permanently into two alternating groups.
 *
 * <p>A batch therefore waits for as many producers as were pending at the last fsync. It waits only while they arrive
 * in quick succession, and for at most the duration of one fsync. If fewer arrive, fewer are expected next time. Shard
 * thread only.
 */
final class GroupCommit {
    /** The maximum gap between arrivals is an fsync's duration divided by this value. */
    private static final int ARRIVAL_GAP_DIVISOR = 4;

    private final NanoClock clock;
    private long startNanos;
    private long lastNanos;
    /** The shorter of the last two fsyncs, so that one stall is not followed by a wait as long. */
    private long usualNanos;

    private long acknowledgedNanos;
    private long lastArrivalNanos;
    private int arrived;
    private int expected;

    GroupCommit(NanoClock clock) {
        this.clock = clock;
    }

    /** Marks the start of an fsync. */
    void begin() {
        startNanos = clock.nanoTime();
    }

    /** Marks the end of the fsync. */
    void end() {
        long nanos = clock.nanoTime() - startNanos;
        usualNanos = lastNanos == 0 ? nanos : Math.min(lastNanos, nanos);
        lastNanos = nanos;
    }

    /**
     * Called after the producers waiting for the fsync were acknowledged.
     *
     * @param writers the number of those producers, plus the number of commands that arrived during the fsync
     */
    void onAcknowledged(int writers) {
        expected = writers;
        arrived = 0;
        acknowledgedNanos = clock.nanoTime();
        lastArrivalNanos = acknowledgedNanos;
    }

    /** Returns whether to delay the fsync for more producers, given the number already in the batch. */
    boolean isWorthWaiting(int writers) {
        if (writers == 0 || writers >= expected) {
            return false;
        }
        long nowNanos = clock.nanoTime();
        if (writers > arrived) {
            arrived = writers;
            lastArrivalNanos = nowNanos;
        }
        return nowNanos - lastArrivalNanos < usualNanos / ARRIVAL_GAP_DIVISOR
                && nowNanos - acknowledgedNanos < usualNanos;
    }

    long lastNanos() {
        return lastNanos;
    }
}
