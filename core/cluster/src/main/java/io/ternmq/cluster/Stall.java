package io.ternmq.cluster;

import org.agrona.concurrent.EpochClock;

/** Detects pending work that makes no progress for too long. Single-threaded. */
final class Stall {
    private final EpochClock clock;
    private final long stalledMsMax;
    private long doneBefore;
    private long sinceMs;
    private long lookedMs;

    /** @param stalledMsMax must exceed the duration of any single step */
    Stall(EpochClock clock, long stalledMsMax) {
        this.clock = clock;
        this.stalledMsMax = stalledMsMax;
    }

    /**
     * Returns whether pending work has stalled. Call it several times per timeout; after a longer gap between calls
     * the timer restarts.
     *
     * @param isIdle whether no work is pending
     * @param done a value that changes with any progress
     */
    boolean isStalled(boolean isIdle, long done) {
        long nowMs = clock.time();
        boolean wasLooking = nowMs >= lookedMs && nowMs - lookedMs <= stalledMsMax / 2;
        lookedMs = nowMs;
        if (isIdle || done != doneBefore || !wasLooking) {
            doneBefore = done;
            sinceMs = nowMs;
        }
        return nowMs - sinceMs >= stalledMsMax;
    }
}
