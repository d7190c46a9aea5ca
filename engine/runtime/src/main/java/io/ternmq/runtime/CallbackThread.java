package io.ternmq.runtime;

import io.ternmq.admin.problem.LimitKind;
import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs application callbacks so that they cannot block an engine thread. The queue is bounded by back-pressure: an
 * engine accepts no new application work while {@link #isFull}. Thread-safe.
 */
public final class CallbackThread implements Executor, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CallbackThread.class);
    private static final long CLOSE_SECONDS = 5;

    private static final int QUEUED_MAX = LimitKind.EMBEDDED_CALLBACKS.max();

    /** How many callbacks run between updates of the completed count that other threads read. */
    private static final int REPORT_EVERY = 256;

    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong enqueued = new AtomicLong();
    private final Thread thread;
    private volatile long done;
    private volatile boolean full;
    private volatile boolean closing;
    private volatile boolean ended;
    private volatile @Nullable Thread sleeper;

    public CallbackThread(String name) {
        thread = new Thread(this::run, name);
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void execute(Runnable callback) {
        enqueue(callback);
        wake();
    }

    /**
     * Like {@link #execute}, but does not wake the thread. The caller must call {@link #wake} after enqueuing its
     * batch.
     */
    public void enqueue(Runnable callback) {
        enqueue(callback, 1);
    }

    /** Like {@link #execute} for each callback, but queues them as one task. Takes ownership of the list. */
    public void executeAll(List<Runnable> callbacks) {
        enqueue(new Group(callbacks), callbacks.size());
        wake();
    }

    private record Group(List<Runnable> callbacks) implements Runnable {
        @Override
        public void run() {
            callbacks.forEach(Runnable::run);
        }
    }

    private void enqueue(Runnable callback, int count) {
        if (enqueued.addAndGet(count) - done > QUEUED_MAX) {
            full = true;
        }
        queue.add(callback);
    }

    /**
     * Wakes the thread if callbacks are queued. Makes no system call if the queue is empty or the thread is running.
     */
    public void wake() {
        // Make the queued callback visible before reading the sleeper field. The callback thread rechecks the queue
        // after it sets that field, so no wake-up is lost.
        VarHandle.fullFence();
        if (queue.isEmpty() && !closing) {
            return;
        }
        Thread asleep = sleeper;
        if (asleep != null) {
            LockSupport.unpark(asleep);
        } else if (ended) {
            // Running callbacks on the calling thread is safe here: the engine is closed, so no engine thread can be
            // blocked.
            drain();
        }
    }

    /**
     * Returns whether new application work should be rejected. Always false when called on the callback thread,
     * because that thread is the one that must drain the queue.
     */
    public boolean isFull() {
        return full && Thread.currentThread() != thread;
    }

    private void run() {
        while (!closing || !queue.isEmpty()) {
            drain();
            sleep();
        }
        ended = true;
        VarHandle.fullFence(); // pairs with the fence in wake()
        drain();
    }

    private void drain() {
        int count = 0;
        for (Runnable callback = queue.poll(); callback != null; callback = queue.poll()) {
            if (callback instanceof Group group) {
                runAll(group.callbacks());
                count += group.callbacks().size();
            } else {
                run(callback);
                count++;
            }
            if (count >= REPORT_EVERY) {
                report(count);
                count = 0;
            }
        }
        report(count);
    }

    private void runAll(List<Runnable> callbacks) {
        for (int i = 0; i < callbacks.size(); i++) {
            run(callbacks.get(i));
        }
    }

    private void run(Runnable callback) {
        try {
            callback.run();
        } catch (Throwable e) { // futures catch their own callbacks' exceptions, so this came from a plain task
            LOG.warn("A callback failed", e);
        }
        if (Thread.currentThread() == thread) {
            var _ = Thread.interrupted(); // keep an interrupt from affecting the next callback or the park
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer: the callback thread or, after it exits, the caller
    private void report(int count) {
        done += count;
        if (full && enqueued.get() - done <= QUEUED_MAX / 2) {
            full = false;
        }
    }

    private void sleep() {
        sleeper = Thread.currentThread();
        VarHandle.fullFence(); // pairs with the fence in wake()
        if (queue.isEmpty() && !closing) {
            LockSupport.park(this);
        }
        sleeper = null;
    }

    /** Runs the remaining callbacks, waiting a bounded time for them. */
    @Override
    public void close() {
        closing = true;
        wake();
        if (Thread.currentThread() == thread) {
            return;
        }
        try {
            thread.join(TimeUnit.SECONDS.toMillis(CLOSE_SECONDS));
            if (thread.isAlive()) {
                LOG.warn("Callbacks are still running {} s after the instance was closed", CLOSE_SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
