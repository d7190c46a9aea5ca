package io.ternmq.shard.state;

/**
 * Maps timers to queues of the timer topic: a hierarchical timing wheel with three levels, each 1,024 times coarser
 * than the one before. The <em>hand</em> is the wheel's cursor, the second being delivered.
 * <pre>
 *   level   slot width     slots   queues          holds timers due
 *   0       1 s            2,048   0 .. 2,047      until the end of the next 1,024 s
 *   1       1,024 s        2,048   2,048 .. 4,095  until the end of the next 12 days
 *   2       12.1 days        512   4,096 .. 4,607  after that, up to 16 years
 * </pre>
 * Each level spans two slots of the next coarser level: the current one and the next. While the hand crosses the
 * current coarse slot, the timers of the next coarse slot are spilled (cascaded) into finer slots. The hand enters that
 * next slot only when this is complete.
 */
public final class TimerSlots {
    /** The number of queues in the timer topic; fixed by the log format. */
    public static final int COUNT = 4_608;

    /** The slot width of the finest level. */
    public static final long SECOND_MS = 1_000;

    /** Level 0 is the finest. */
    public static final int LEVELS = 3;

    private static final int SHIFT = 10;
    private static final int[] FIRST = {0, 2_048, 4_096};
    private static final int[] RING = {2_048, 2_048, 512};

    private TimerSlots() {}

    /** Returns the number of the level's slot that contains the second. */
    public static long slotOf(int level, long second) {
        return second >> (SHIFT * level);
    }

    public static long firstSecond(int level, long slot) {
        return slot << (SHIFT * level);
    }

    public static int queueId(int level, long slot) {
        return FIRST[level] + (int) (slot & (RING[level] - 1));
    }

    /**
     * Returns the exclusive end of the slots that the level currently covers. {@code hand} is the second that the
     * timing wheel is delivering.
     */
    public static long windowEnd(int level, long hand) {
        if (level == LEVELS - 1) {
            return slotOf(level, hand) + RING[level];
        }
        return (slotOf(level + 1, hand) + 2) << SHIFT;
    }

    /**
     * Returns whether the level currently covers the given due second. {@code hand} is the second that the timing wheel
     * is delivering.
     */
    public static boolean holds(int level, long hand, long second) {
        long slot = slotOf(level, second);
        return slot >= slotOf(level, hand) && slot < windowEnd(level, hand);
    }

    /**
     * Returns the queue for a timer, in the finest level that covers its due time. A timer due after the coarsest
     * level's last slot goes into that last slot, and is placed again when that slot is cascaded into finer slots.
     *
     * @param second the due time; not before {@code hand}
     */
    public static int place(long hand, long second) {
        for (int level = 0; level < LEVELS - 1; level++) {
            long slot = slotOf(level, second);
            if (slot < windowEnd(level, hand)) {
                return queueId(level, slot);
            }
        }
        int last = LEVELS - 1;
        return queueId(last, Math.min(slotOf(last, second), windowEnd(last, hand) - 1));
    }

    /**
     * Returns the first second of the next level 1 slot. The hand (the wheel's cursor) may enter that slot only after
     * its timers were cascaded into finer slots.
     */
    public static long nextPeriod(long hand) {
        return (slotOf(1, hand) + 1) << SHIFT;
    }

    /**
     * Returns the queue in level 1 or 2 whose timers must now be cascaded into finer slots. This is the queue of the
     * level's next slot, counted from {@code hand}, the second being delivered.
     */
    public static int spilling(int level, long hand) {
        return queueId(level, slotOf(level, hand) + 1);
    }
}
