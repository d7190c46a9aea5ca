package io.ternmq.engine;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Wakes blocked callers in batches. When an engine completes many requests at once, their callers are woken only after
 * the last completion. A woken caller helps: before it blocks again, it wakes a few other callers. Without this
 * batching, Linux preempts the busy engine thread for almost every wake-up, which costs two context switches each
 * time. Thread-safe.
 */
public final class Wakeups {

    /** The number of other callers that a caller wakes before it blocks. */
    private static final int HELP_COUNT = 4;

    private final Queue<Semaphore> pending = new ConcurrentLinkedQueue<>();
    private final AtomicInteger activeBatches = new AtomicInteger();

    /**
     * Runs a batch of completions, then wakes their callers.
     *
     * @param completions calls {@link #wake} for each caller; must not block, because all other wake-ups are deferred
     *     until it returns
     */
    public void batch(Runnable completions) {
        activeBatches.incrementAndGet();
        try {
            completions.run();
        } finally {
            activeBatches.decrementAndGet();
            wakeUpTo(Integer.MAX_VALUE);
        }
    }

    /** Wakes a caller by releasing a permit: immediately, or at the end of the running batch. */
    public void wake(Semaphore signal) {
        pending.add(signal);
        if (activeBatches.get() == 0) { // during a batch, the wake-up is deferred until the batch ends
            wakeUpTo(Integer.MAX_VALUE);
        }
    }

    /** Wakes a few pending callers. Called by a thread that is about to block. */
    public void helpWake() {
        wakeUpTo(HELP_COUNT);
    }

    private void wakeUpTo(int max) {
        Semaphore next;
        for (int i = 0; i < max && (next = pending.poll()) != null; i++) {
            next.release();
        }
    }
}
