package io.ternmq.shard.delay;

import io.ternmq.shard.state.DelayCursors;
import java.util.Arrays;
import java.util.List;

/** RocketMQ's classic delay levels, on which its clients' retries rely. */
public final class DelayLevels {
    /** The highest level; levels start at 1 and larger values are clamped. */
    public static final int LEVEL_MAX = DelayCursors.LEVEL_MAX;

    private static final long[] MILLIS = {
        0, 1_000, 5_000, 10_000, 30_000, 60_000, 120_000, 180_000, 240_000, 300_000, 360_000, 420_000, 480_000, 540_000,
        600_000, 1_200_000, 1_800_000, 3_600_000, 7_200_000
    };

    private DelayLevels() {}

    /** Returns the delay of a level from 1 to {@link #LEVEL_MAX}. */
    public static long delayMs(int level) {
        return MILLIS[level];
    }

    /** Returns all delays, starting with level 1. */
    public static List<Long> allMs() {
        return Arrays.stream(MILLIS).skip(1).boxed().toList();
    }

    /** Returns the level with exactly this delay, or 0. */
    public static int levelOf(long delayMs) {
        return Math.max(0, Arrays.binarySearch(MILLIS, delayMs));
    }

    public static int clamp(int level) {
        return Math.min(level, LEVEL_MAX);
    }

    /** Returns the queue of {@link io.ternmq.protocol.naming.Names#SCHEDULE_TOPIC} that holds a level's messages. */
    public static int queueId(int level) {
        return level - 1;
    }
}
