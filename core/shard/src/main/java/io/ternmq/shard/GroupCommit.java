package io.ternmq.shard;

import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * Decides how long a batch waits for more producers before an fsync.
 *
 * <p>Producers acknowledged after the last fsync are likely to send again immediately, but need time to wake up. If
 * the next fsync started without them, they would have to wait for all of it, and the producers would split
 * permanently into two alternating groups.
 *
 * <p>A batch therefore waits for as many producers as were pending at the last fsync. It waits only while they arrive
 * in quick succession, and for at most the duration of one fsync. If fewer arrive, fewer are expected next time.
 *
 * <p>A replicated commit also costs CPU time on every node, so a replicated batch waits longer for many producers. That
 * helps only if the producers send synchronously. If many sends keep arriving during commits, the longer wait is
 * suspended. Shard thread only.
 */
final class GroupCommit {
    /** The normal wait for producers ends if none arrives within the fsync duration divided by this value. */
    private static final int ARRIVAL_GAP_DIVISOR = 4;

    private static final int LONG_WAIT_WRITERS_MIN = 16;
    private static final int LONG_WAIT_COMMITS = 2;
    /**
     * The longest commit duration at which a replicated batch uses the longer wait for producers. With slower commits,
     * the normal wait is already long enough.
     */
    private static final long FAST_COMMIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);
    /**
     * An extended wait for producers counts as failed if too many commands still arrive during the commit. The
     * threshold is the number of producers in the batch divided by this value.
     */
    private static final int LATE_WRITERS_DIVISOR = 8;

    static final int FAILED_LONG_WAITS_MAX = 4;
    static final int SUSPENDED_BATCHES = 256;

    private final NanoClock clock;
    private final boolean isReplicated;
    private long startNanos;
    private long lastNanos;
    /** The shorter of the last two fsync durations, so that a single slow fsync does not cause an equally long wait. */
    private long usualNanos;

    private long acknowledgedNanos;
    private long lastArrivalNanos;
    private int arrived;
    private int expected;

    private boolean waitsLong;
    private int failedLongWaits;
    private int suspendedBatches;

    GroupCommit(NanoClock clock, boolean isReplicated) {
        this.isReplicated = isReplicated;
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
     * @param writers the number of those producers
     * @param late the number of commands that arrived during the fsync
     */
    void onAcknowledged(int writers, int late) {
        expected = writers + late;
        if (isReplicated) {
            chooseWait(waitsLong && late > writers / LATE_WRITERS_DIVISOR);
        }
        arrived = 0;
        acknowledgedNanos = clock.nanoTime();
        lastArrivalNanos = acknowledgedNanos;
    }

    private void chooseWait(boolean hasLongWaitFailed) {
        failedLongWaits = hasLongWaitFailed ? failedLongWaits + 1 : 0;
        suspendedBatches =
                failedLongWaits == FAILED_LONG_WAITS_MAX ? SUSPENDED_BATCHES : Math.max(0, suspendedBatches - 1);
        waitsLong = suspendedBatches == 0 && expected >= LONG_WAIT_WRITERS_MIN && usualNanos <= FAST_COMMIT_NANOS_MAX;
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
        return nowNanos - lastArrivalNanos < (waitsLong ? usualNanos : usualNanos / ARRIVAL_GAP_DIVISOR)
                && nowNanos - acknowledgedNanos < (waitsLong ? usualNanos * LONG_WAIT_COMMITS : usualNanos);
    }

    long lastNanos() {
        return lastNanos;
    }
}
