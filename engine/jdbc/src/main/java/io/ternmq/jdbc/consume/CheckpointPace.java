package io.ternmq.jdbc.consume;

import java.time.Duration;

/**
 * Adapts the checkpoint interval: one second, or longer if checkpoints are slow, as on a busy database or with schema
 * version 1 on PostgreSQL during a long-running transaction. Confined to the session thread, except for
 * {@link #pause}.
 */
final class CheckpointPace {

    private static final long PAUSE_MS_MIN = 1_000;
    private static final long PAUSE_MS_MAX = 5_000;

    /** The interval is this multiple of a checkpoint's duration. */
    private static final long COST_FACTOR = 50;

    private volatile long pauseMs = PAUSE_MS_MIN;
    private long beganMs;
    private long costMs;

    Duration pause() {
        return Duration.ofMillis(pauseMs);
    }

    /**
     * Returns how many milliseconds of traffic the delivery limit of a busy partition covers. The limit is stored
     * again when half of it is used.
     */
    long aheadMs() {
        return pauseMs / 2;
    }

    void begin(long nowMs) {
        beganMs = nowMs;
    }

    /** Records a completed checkpoint. A single slow one does not change the interval. */
    void end(long nowMs) {
        long lastMs = costMs;
        costMs = Math.max(0, nowMs - beganMs);
        pauseMs = Math.max(PAUSE_MS_MIN, Math.min(PAUSE_MS_MAX, COST_FACTOR * Math.min(lastMs, costMs)));
    }
}
