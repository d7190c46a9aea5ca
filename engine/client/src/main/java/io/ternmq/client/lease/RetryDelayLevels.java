package io.ternmq.client.lease;

import java.time.Duration;

/** RocketMQ's classic delay levels, numbered from 1. */
public final class RetryDelayLevels {

    private static final long[] SECONDS = {
        1, 5, 10, 30, 60, 120, 180, 240, 300, 360, 420, 480, 540, 600, 1_200, 1_800, 3_600, 7_200
    };

    private RetryDelayLevels() {}

    /** Returns the delay of a level; larger levels count as the highest. */
    public static Duration delay(int level) {
        return Duration.ofSeconds(SECONDS[Math.max(1, Math.min(level, SECONDS.length)) - 1]);
    }

    /**
     * Returns the lowest level whose delay is at least the given delay, or the highest level if there is none. For a
     * negative delay, returns -1, which means dead-letter.
     */
    static int of(Duration delay) {
        if (delay.isNegative()) {
            return -1;
        }
        int level = 1;
        while (level < SECONDS.length && delay.compareTo(Duration.ofSeconds(SECONDS[level - 1])) > 0) {
            level++;
        }
        return level;
    }
}
