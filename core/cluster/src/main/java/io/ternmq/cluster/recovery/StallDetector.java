package io.ternmq.cluster.recovery;

import org.agrona.concurrent.EpochClock;

/** Detects pending work that makes no progress for too long. Single-threaded. */
public final class StallDetector {
    /** Number of election timeouts without progress after which a leader or follower counts as stalled. */
    public static final long STALLED_TIMEOUTS_MAX = 5;

    private final EpochClock clock;
    private final long stalledMsMax;
    private long lastProgress;
    private long sinceMs;
    private long checkedMs;

    /** @param stalledMsMax must exceed the duration of any single step */
    public StallDetector(EpochClock clock, long stalledMsMax) {
        this.clock = clock;
        this.stalledMsMax = stalledMsMax;
    }

    /**
     * Returns whether pending work has stalled. Call this several times per timeout period. If the calls are more than
     * half a timeout apart, the stall timer restarts.
     *
     * @param isIdle whether no work is pending
     * @param progress a value that changes with any progress
     */
    public boolean isStalled(boolean isIdle, long progress) {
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
