package io.ternmq.junit;

import io.ternmq.embedded.EmbeddedTime;
import io.ternmq.engine.Engine.Scheduled;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * A clock that moves only when a test advances it. It steps from one due task to the next, so that periodic tasks run
 * as often as they would in real time. The number of steps is capped to keep large advances fast. Under this clock,
 * the leases of running handlers never expire and need no renewal. Thread-safe.
 */
final class ManualClock implements EmbeddedTime, TestClock {

    private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");

    /** The maximum number of task-by-task steps per advance. */
    private static final int STEPS_MAX = 1_000;

    /**
     * Real time added to the timeout of a wait for messages, so that messages that are already available can arrive
     * even on a busy machine.
     */
    private static final long GRACE_MS = 500;

    /**
     * If an advance has used up its task-by-task steps, the remaining time is covered in at most this many larger
     * jumps.
     */
    private static final int LEAPS_MAX = 200;

    /** A lease duration longer than any advance, because leases cannot be renewed while the clock jumps. */
    private static final Duration FOREVER = Duration.ofDays(365_000);

    private final RunningHandlers handlers = new RunningHandlers();
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::dueMs).thenComparingLong(Task::number));
    private final AtomicLong nowMs = new AtomicLong(BEGIN.toEpochMilli());
    private final AtomicLong targetMs = new AtomicLong(BEGIN.toEpochMilli());
    private Runnable wake = () -> {};
    private long taskNumber;

    private record Task(long dueMs, long number, Runnable action) {}

    @Override
    public EpochClock clock() {
        return nowMs::get;
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs.get());
    }

    @Override
    public Instant now() {
        return Instant.ofEpochMilli(nowMs.get());
    }

    @Override
    public synchronized Scheduled schedule(Duration delay, Runnable action) {
        Task task = new Task(nowMs.get() + delay.toMillis(), taskNumber++, action);
        tasks.add(task);
        return () -> cancel(task);
    }

    private synchronized void cancel(Task task) {
        tasks.remove(task);
    }

    /** Applies the timeout in real time, because the waiting thread may be the only one that advances this clock. */
    @Override
    public <T> void limit(CompletableFuture<T> waiting, T none, Duration wait) {
        var _ = waiting.completeOnTimeout(none, wait.toMillis() + GRACE_MS, TimeUnit.MILLISECONDS);
    }

    @Override
    public Duration renewable(Duration usual) {
        return FOREVER;
    }

    @Override
    public Runnable handling() {
        return handlers.register();
    }

    @Override
    public synchronized void attach(Runnable newWake) {
        wake = newWake;
    }

    @Override
    public void advance(Duration duration) {
        if (duration.isNegative() || duration.isZero()) {
            throw new IllegalArgumentException("duration: " + duration + " (expected: positive)");
        }
        handlers.awaitAll();
        waker().run(); // let the engine process the handlers' outcomes before the clock moves
        long endMs = targetMs.addAndGet(duration.toMillis());
        for (int step = 0; step < STEPS_MAX && nextDueMs() <= endMs; step++) {
            advanceTo(nextDueMs());
        }
        long leapMs = (endMs - nowMs.get()) / LEAPS_MAX + 1;
        while (nextDueMs() < endMs) {
            advanceTo(Math.min(endMs, Math.max(nextDueMs(), nowMs.get() + leapMs)));
        }
        advanceTo(endMs);
    }

    /** Runs the tasks due by the given time. Tasks that they schedule wait for the next step. */
    private void advanceTo(long timeMs) {
        long reachedMs = nowMs.accumulateAndGet(timeMs, Math::max);
        long newNumber = nextNumber();
        for (Task task = pollDue(reachedMs, newNumber); task != null; task = pollDue(reachedMs, newNumber)) {
            task.action().run(); // outside the lock: a task may schedule more, or wait for threads that do
        }
        waker().run();
    }

    private synchronized long nextNumber() {
        return taskNumber;
    }

    private synchronized @Nullable Task pollDue(long timeMs, long newNumber) {
        Task first = tasks.peek();
        return first != null && first.dueMs() <= timeMs && first.number() < newNumber ? tasks.poll() : null;
    }

    /** Returns when the first task is due, or {@link Long#MAX_VALUE} if there is none. */
    private synchronized long nextDueMs() {
        Task first = tasks.peek();
        return first == null ? Long.MAX_VALUE : first.dueMs();
    }

    private synchronized Runnable waker() {
        return wake;
    }

    @Override
    public synchronized void close() {
        tasks.clear();
        wake = () -> {};
    }
}
