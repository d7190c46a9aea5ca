package io.ternmq.protocol.limit;

/** Limits the share of time that a recurring task takes, by a pause after each run. Not thread-safe. */
public final class DutyCycle {
    private final long pauseFactor;
    private long lastDuration;

    /** @param pauseFactor how many times as long as a run its pause is */
    public DutyCycle(long pauseFactor) {
        this.pauseFactor = pauseFactor;
    }

    /**
     * Records a run, and returns its pause in the same unit. The shorter of the last two runs counts, so that one stall
     * or clock step does not suspend the task for many times as long.
     */
    public long pauseAfter(long duration) {
        long shorter = Math.min(lastDuration, duration);
        lastDuration = duration;
        return pauseFactor * Math.max(0, shorter);
    }
}
