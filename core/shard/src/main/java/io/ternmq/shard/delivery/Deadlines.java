package io.ternmq.shard.delivery;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the deadlines of leases and long polls. The messages of one request share a deadline and are mostly
 * acknowledged long before it, so each tick keeps its timers in a map for constant-time cancellation. Empty ticks use
 * no memory. Shard thread only.
 */
public final class Deadlines {
    /** The id that stands for "no timer". */
    public static final long NONE = -1;

    /** The span of deadlines that share a map, and the longest time until a step of the clock is noticed. */
    public static final long TICK_MS = 64;

    private static final int PER_POLL_MAX = 1_000;
    /**
     * The number of low bits of a timer id that hold the timer's number within its tick. The higher bits hold the tick
     * number.
     */
    private static final int NUMBER_BITS = 24;

    private static final int NUMBER_MAX = (1 << NUMBER_BITS) - 1;
    private static final long TICK_MAX = Long.MAX_VALUE >> NUMBER_BITS;

    private final TreeMap<Long, Tick> ticks = new TreeMap<>();
    /** Caches the most recently used tick. */
    private @Nullable Tick last;

    @FunctionalInterface
    public interface Timed {
        /**
         * Called at the deadline, or later if the shard was busy.
         *
         * @param nowMs the shard time
         */
        void due(long nowMs);
    }

    private record Timer(Timed timed, long deadlineMs, int number) {
        static final Comparator<Timer> ORDER =
                Comparator.comparingLong(Timer::deadlineMs).thenComparingInt(Timer::number);
    }

    /** The timers due within one {@link #TICK_MS} interval. */
    private static final class Tick {
        private final long number;
        private final Int2ObjectHashMap<Timer> timers = new Int2ObjectHashMap<>();
        private int nextNumber;
        private long earliestMs = Long.MAX_VALUE;

        Tick(long number) {
            this.number = number;
        }

        boolean isFull() {
            return nextNumber > NUMBER_MAX;
        }

        long add(Timed timed, long deadlineMs) {
            int timer = nextNumber++;
            timers.put(timer, new Timer(timed, deadlineMs, timer));
            earliestMs = Math.min(earliestMs, deadlineMs);
            return number << NUMBER_BITS | timer;
        }

        /** Returns the due timers in deadline order. */
        List<Timer> due(long nowMs) {
            List<Timer> due = new ArrayList<>();
            earliestMs = Long.MAX_VALUE;
            for (Timer timer : timers.values()) {
                if (timer.deadlineMs <= nowMs) {
                    due.add(timer);
                } else {
                    earliestMs = Math.min(earliestMs, timer.deadlineMs);
                }
            }
            due.sort(Timer.ORDER);
            return due;
        }

        /** Makes the next poll examine this tick again. */
        void markUnfinished() {
            earliestMs = Long.MIN_VALUE;
        }
    }

    /** Schedules a timer and returns its id for {@link #cancel}. */
    public long schedule(Timed timed, long deadlineMs) {
        long number = Math.min(TICK_MAX, Math.max(0, deadlineMs) / TICK_MS);
        Tick tick = find(number);
        while (tick != null && tick.isFull()) {
            tick = find(++number);
        }
        if (tick == null) {
            tick = new Tick(number);
            ticks.put(number, tick);
            last = tick;
        }
        return tick.add(timed, deadlineMs);
    }

    /** Cancels a timer; does nothing for {@link #NONE}. */
    public void cancel(long id) {
        Tick tick = id == NONE ? null : find(id >> NUMBER_BITS);
        if (tick != null) {
            remove(tick, (int) id & NUMBER_MAX);
        }
    }

    private @Nullable Tick find(long number) {
        if (last == null || last.number != number) {
            last = ticks.get(number);
        }
        return last;
    }

    private boolean remove(Tick tick, int timer) {
        boolean existed = tick.timers.remove(timer) != null;
        if (tick.timers.isEmpty()) {
            ticks.remove(tick.number);
            last = null;
        }
        return existed;
    }

    boolean isEmpty() {
        return ticks.isEmpty();
    }

    /**
     * Returns when to call {@link #poll} next, or {@link Long#MAX_VALUE} if there are no timers. That is the end of the
     * first deadline's millisecond, because a wait that began within a millisecond would otherwise end too early.
     */
    public long nextMs(long nowMs) {
        if (ticks.isEmpty()) {
            return Long.MAX_VALUE;
        }
        long earliestMs = ticks.firstEntry().getValue().earliestMs;
        return Math.max(nowMs, Math.min(earliestMs, nowMs + TICK_MS - 1) + 1);
    }

    /** Fires due timers, up to a limit per call, and returns their count. Call again if the limit was reached. */
    public int poll(long nowMs) {
        int count = 0;
        Map.Entry<Long, Tick> first = ticks.firstEntry();
        while (first != null && first.getValue().earliestMs <= nowMs && count < PER_POLL_MAX) {
            count += poll(first.getValue(), nowMs, PER_POLL_MAX - count);
            first = ticks.firstEntry();
        }
        return count;
    }

    private int poll(Tick tick, long nowMs, int countMax) {
        int count = 0;
        for (Timer timer : tick.due(nowMs)) {
            if (count == countMax) {
                tick.markUnfinished();
                return count;
            }
            if (remove(tick, timer.number)) { // an earlier timer may have cancelled this one
                count++;
                timer.timed.due(nowMs);
            }
        }
        return count;
    }
}
