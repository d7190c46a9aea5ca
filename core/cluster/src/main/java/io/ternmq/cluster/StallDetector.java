package io.ternmq.cluster;

import org.agrona.concurrent.EpochClock;

/** Detects pending work that makes no progress for too long. Single-threaded. */
final class StallDetector {
    private final EpochClock clock;
    private final long stalledMsMax;
    private long lastProgress;
    private long sinceMs;
    private long checkedMs;

    /** @param stalledMsMax must exceed the duration of any single step */
    StallDetector(EpochClock clock, long stalledMsMax) {
        this.clock = clock;
        this.stalledMsMax = stalledMsMax;
    }

    /**
     * Returns whether pending work has stalled. Call it several times per timeout; after a longer gap between calls
     * the timer restarts.
     *
     * @param isIdle whether no work is pending
     * @param progress a value that changes with any progress
     */
    boolean isStalled(boolean isIdle, long progress) {
        long nowMs = clock.time();
        boolean wasChecking = nowMs >= checkedMs && nowMs - checkedMs <= stalledMsMax / 2;
        checkedMs = nowMs;
        if (isIdle || progress != lastProgress || !wasChecking) {
            lastProgress = progress;
            sinceMs = nowMs;
        }
        return nowMs - sinceMs >= stalledMsMax;
    }
}
