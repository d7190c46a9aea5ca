package io.ternmq.backup;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** A clock, and the events that are due on it. An event may itself let time pass, as a slow request does. */
public final class SimulatedTime {
    final AtomicLong clock = new AtomicLong(1_700_000_000_000L);

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::dueMs).thenComparingLong(Event::order));
    private final Thread thread = Thread.currentThread();
    private long order;
    private int depth;

    private record Event(long dueMs, long order, Runnable work) {}

    long nowMs() {
        return clock.get();
    }

    long nowNs() {
        return TimeUnit.MILLISECONDS.toNanos(clock.get());
    }

    void after(long ms, Runnable work) {
        events.add(new Event(nowMs() + ms, order++, work));
    }

    /** Repeats a step after the pause that it returns, for as long as the condition holds. */
    void repeat(BooleanSupplier isAlive, LongSupplier step) {
        repeat(0, isAlive, step);
    }

    private void repeat(long pauseMs, BooleanSupplier isAlive, LongSupplier step) {
        after(pauseMs, () -> {
            if (isAlive.getAsBoolean()) {
                repeat(Math.max(1, step.getAsLong()), isAlive, step);
            }
        });
    }

    /** Returns whether the caller is an event that no other waits for. A nested wait would lengthen the outer one. */
    boolean mayWait() {
        return Thread.currentThread() == thread && depth == 1;
    }

    public void pass(long ms) {
        long endMs = nowMs() + ms;
        depth++;
        try {
            while (!events.isEmpty() && events.peek().dueMs <= endMs) {
                Event next = events.remove();
                clock.accumulateAndGet(next.dueMs, Math::max);
                next.work.run();
            }
        } finally {
            depth--;
        }
        clock.accumulateAndGet(endMs, Math::max);
    }

    /** Lets time pass until the condition holds, and returns whether it does. */
    public boolean passUntil(long msMax, BooleanSupplier condition) {
        for (long endMs = nowMs() + msMax; nowMs() < endMs && !condition.getAsBoolean(); ) {
            pass(100);
        }
        return condition.getAsBoolean();
    }
}
