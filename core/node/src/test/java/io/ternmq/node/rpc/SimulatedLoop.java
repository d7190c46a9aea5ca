package io.ternmq.node.rpc;

import io.ternmq.node.CallerLoop;
import java.util.Comparator;
import java.util.PriorityQueue;

/** An event loop that the test thread runs, in simulated time. */
final class SimulatedLoop {
    private record Task(long dueMs, long sequence, Runnable work) {}

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::dueMs).thenComparingLong(Task::sequence));
    private long nowMs;
    private long sequence;

    /** How late timers run, as on a busy loop. */
    long timerDelayMs;

    final CallerLoop loop = new CallerLoop(work -> schedule(0, work), this::scheduleTimer, () -> {});

    long nanoTime() {
        return nowMs * 1_000_000;
    }

    private void scheduleTimer(long delayMs, Runnable work) {
        schedule(delayMs + timerDelayMs, work);
    }

    private void schedule(long delayMs, Runnable work) {
        tasks.add(new Task(nowMs + delayMs, sequence++, work));
    }

    void run(long durationMs) {
        long endMs = nowMs + durationMs;
        while (!tasks.isEmpty() && tasks.peek().dueMs() <= endMs) {
            Task next = tasks.poll();
            nowMs = next.dueMs();
            next.work().run();
        }
        nowMs = endMs;
    }
}
