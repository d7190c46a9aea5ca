package io.ternmq.jdbc.consume;

import io.ternmq.protocol.limit.DutyCycle;
import java.time.Duration;

/**
 * Adapts the checkpoint interval. It is one second, or longer if checkpoints are slow. They are slow on a busy
 * database. Confined to the session thread, except for {@link #pause}.
 */
final class CheckpointPace {

    private static final long PAUSE_MS_MIN = 1_000;
    private static final long PAUSE_MS_MAX = 5_000;

    /** The checkpoint interval is the duration of a checkpoint times this factor. */
    private static final long COST_FACTOR = 50;

    private final DutyCycle cycle = new DutyCycle(COST_FACTOR);
    private volatile long pauseMs = PAUSE_MS_MIN;
    private long beganMs;

    Duration pause() {
        return Duration.ofMillis(pauseMs);
    }

    /**
     * Returns how many milliseconds of traffic a checkpoint allows a busy partition to deliver. Each checkpoint stores
     * a delivery limit: the offset up to which messages may be delivered. A new limit is stored when half of the
     * allowed messages have been delivered.
     */
    long aheadMs() {
        return pauseMs / 2;
    }

    void begin(long nowMs) {
        beganMs = nowMs;
    }

    void end(long nowMs) {
        pauseMs = Math.max(PAUSE_MS_MIN, Math.min(PAUSE_MS_MAX, cycle.pauseAfter(nowMs - beganMs)));
    }
}
