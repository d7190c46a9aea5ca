package io.ternmq.engine;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Wakes blocked callers in batches. When an engine completes many requests at once, callers are woken only after the
 * last completion, and a caller that is about to block again first wakes a few others. Otherwise Linux preempts the
 * busy engine thread for almost every wake-up, at two context switches each. Thread-safe.
 */
public final class Wakeups {

    /** The number of other callers that a caller wakes before it blocks. */
    private static final int SHARE = 4;

    private final Queue<Semaphore> due = new ConcurrentLinkedQueue<>();
    private final AtomicInteger rounds = new AtomicInteger();

    /**
     * Runs a batch of completions, then wakes their callers.
     *
     * @param answers calls {@link #wake} for each caller; must not block, because all other wake-ups are deferred
     *     until it returns
     */
    public void together(Runnable answers) {
        rounds.incrementAndGet();
        try {
            answers.run();
        } finally {
            rounds.decrementAndGet();
            wakeUpTo(Integer.MAX_VALUE);
        }
    }

    /** Wakes a caller by releasing a permit: immediately, or at the end of the running batch. */
    public void wake(Semaphore answered) {
        due.add(answered);
        if (rounds.get() == 0) { // otherwise the end of the running batch wakes it
            wakeUpTo(Integer.MAX_VALUE);
        }
    }

    /** Wakes a few pending callers. Called by a thread that is about to block. */
    public void share() {
        wakeUpTo(SHARE);
    }

    private void wakeUpTo(int most) {
        Semaphore next;
        for (int i = 0; i < most && (next = due.poll()) != null; i++) {
            next.release();
        }
    }
}
