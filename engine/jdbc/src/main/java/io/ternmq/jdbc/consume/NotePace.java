package io.ternmq.jdbc.consume;

import java.time.Duration;

/**
 * How often it is noted how groups stand: each second, and less often when that takes long: in a database that is busy, or in a schema of
 * version 1 on PostgreSQL while somebody holds a transaction open. On the session's thread, but for {@link #pause}.
 */
final class NotePace {

    private static final long PAUSE_MS_MIN = 1_000;
    private static final long PAUSE_MS_MAX = 5_000;

    /** The pause is so many times as long as what was noted took. */
    private static final long COST_FACTOR = 50;

    private volatile long pauseMs = PAUSE_MS_MIN;
    private long beganMs;
    private long costMs;

    Duration pause() {
        return Duration.ofMillis(pauseMs);
    }

    /** The time whose messages the mark of a busy partition covers. It is stored again when half of them are delivered. */
    long aheadMs() {
        return pauseMs / 2;
    }

    void begin(long nowMs) {
        beganMs = nowMs;
    }

    /** It was noted. One that took long by chance changes nothing. */
    void end(long nowMs) {
        long lastMs = costMs;
        costMs = Math.max(0, nowMs - beganMs);
        pauseMs = Math.max(PAUSE_MS_MIN, Math.min(PAUSE_MS_MAX, COST_FACTOR * Math.min(lastMs, costMs)));
    }
}
