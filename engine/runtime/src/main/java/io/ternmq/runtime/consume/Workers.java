package io.ternmq.runtime.consume;

import io.ternmq.ClosedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs work items in FIFO order with bounded concurrency. Thread-safe.
 *
 * <p>A worker runs until the queue is empty, and starts another worker if it finds several items queued. Fast items
 * thus share one thread wake-up, while slow items soon occupy all workers.
 *
 * <p>If items take under a microsecond, extra workers cost more in wake-ups and contention than they gain. In that case
 * at most two workers run, and under half a microsecond only one, provided that a timer was supplied. If items become
 * slow, more workers start within twice {@link #FAST_PERIOD}.
 *
 * <p>To be fair to other users of the executor, a worker periodically yields: it ends its turn and resubmits itself to
 * the executor. A worker also yields immediately after an interrupt, so that the interrupt does not affect the next
 * item.
 */
final class Workers<P> {

    /** A worker yields after this many items. */
    static final int TURN_MAX = 4_096;

    /** A worker yields after this time. */
    static final Duration TURN = Duration.ofMillis(20);

    /**
     * How many items a worker runs between clock reads. Until a turn has run that many items, the clock is read after
     * every item.
     */
    private static final int CLOCK_EVERY = 8;

    /** The limit for fast items is lifted if items are queued and no turn was fast for this long. */
    static final Duration FAST_PERIOD = Duration.ofMillis(5);

    private static final int FAST_WORKERS_MAX = 2;
    private static final int FAST_ITEMS_MIN = 256;

    /** Items faster than this get one worker, and items faster than twice this get two. */
    private static final long ITEM_NS_PER_WORKER = 500;

    private final Executor executor;
    private final int countMax;
    private final LongSupplier nanoClock;
    private final Work<P> work;
    private final RunQueue<P> queue = new RunQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    private final @Nullable BiConsumer<Duration, Runnable> timer;
    private final AtomicBoolean isWakeScheduled = new AtomicBoolean();
    private volatile long fastUntilNs;

    /** The number of workers that start without delay. An idle period does not reset it. */
    private volatile int eagerCount = Integer.MAX_VALUE;

    interface Work<P> {

        /** Processes an item. Must not throw. */
        void run(P piece);

        /** Called with the items that cannot run because the executor rejected the worker. */
        void onRejected(List<P> pieces, RejectedExecutionException cause);
    }

    Workers(Executor executor, int countMax, LongSupplier nanoClock, Work<P> work) {
        this(executor, countMax, nanoClock, work, null);
    }

    /** @param timer schedules a task in real time; if null, the number of workers is not reduced for fast items */
    Workers(
            Executor executor,
            int countMax,
            LongSupplier nanoClock,
            Work<P> work,
            @Nullable BiConsumer<Duration, Runnable> timer) {
        this.timer = timer;
        this.executor = executor;
        this.countMax = countMax;
        this.nanoClock = nanoClock;
        this.work = work;
    }

    /** @param pieces with fast random access; must not be modified afterwards */
    void add(List<P> pieces) {
        queue.add(pieces);
        wakeOne();
    }

    List<P> drain() {
        List<P> all = new ArrayList<>();
        for (P piece = queue.poll(); piece != null; piece = queue.poll()) {
            all.add(piece);
        }
        return all;
    }

    boolean isShutdown() {
        return executor instanceof ExecutorService service && service.isShutdown();
    }

    private void wakeOne() {
        if (queue.isEmpty() || postponeWake() || !tryAcquireSlot()) {
            return;
        }
        try {
            start(this::runWorker);
        } catch (RejectedExecutionException e) {
            exit(e);
        }
    }

    /**
     * Returns whether to postpone starting another worker, because the items are fast and enough workers are running.
     * If so, schedules another check.
     */
    private boolean postponeWake() {
        int running = count.get();
        if (timer == null || running < eagerCount || running >= countMax) {
            return false;
        }
        if (isWakeScheduled.compareAndSet(false, true)) {
            try {
                timer.accept(FAST_PERIOD, this::checkPace);
            } catch (ClosedException closed) {
                isWakeScheduled.set(false);
                return false;
            }
        }
        return true;
    }

    private void checkPace() {
        isWakeScheduled.set(false);
        if (!queue.isEmpty() && nanoClock.getAsLong() - fastUntilNs >= 0) {
            eagerCount = Integer.MAX_VALUE;
        }
        wakeOne();
    }

    private void notePace(int done, long startNs) {
        if (timer != null && done >= FAST_ITEMS_MIN) {
            long nowNs = nanoClock.getAsLong();
            long needed = 1 + (nowNs - startNs) / (done * ITEM_NS_PER_WORKER);
            if (needed <= FAST_WORKERS_MAX) {
                fastUntilNs = nowNs + FAST_PERIOD.toNanos();
                eagerCount = (int) needed;
            }
        }
    }

    /**
     * Treats the OutOfMemoryError for "unable to create native thread" as a rejection, because threads may be
     * available later.
     */
    private void start(Runnable worker) {
        try {
            executor.execute(worker);
        } catch (OutOfMemoryError e) {
            throw new RejectedExecutionException("cannot start a thread", e);
        }
    }

    private boolean tryAcquireSlot() {
        int now = count.get();
        while (now < countMax) {
            if (count.compareAndSet(now, now + 1)) {
                return true;
            }
            now = count.get();
        }
        return false;
    }

    /** Ends this worker. Queued items are left to the other workers, or rejected if no worker remains. */
    private void exit(RejectedExecutionException cause) {
        if (count.decrementAndGet() == 0 || isShutdown()) {
            List<P> left = drain();
            if (!left.isEmpty()) {
                work.onRejected(left, cause);
            }
        }
    }

    private void runWorker() {
        // Start another worker before taking the first item, so that items start in order on a direct executor too.
        if (queue.hasSeveral()) {
            wakeOne();
        }
        while (!runTurn()) {
            count.decrementAndGet();
            if (queue.isEmpty()
                    || !tryAcquireSlot()) { // recheck, or an item added while this worker exits would be stranded
                return;
            }
        }
    }

    /** Runs items. Returns false if the queue is empty, true if the worker has yielded. */
    private boolean runTurn() {
        long startNs = nanoClock.getAsLong();
        int done = 0;
        for (P piece = queue.poll(); piece != null; piece = queue.poll()) {
            runItem(piece);
            done++;
            boolean interrupted = Thread.interrupted();
            if ((interrupted || isTurnOver(done, startNs)) && !queue.isEmpty()) {
                notePace(done, startNs);
                if (tryYield(interrupted)) {
                    return true;
                }
                startNs = nanoClock.getAsLong();
                done = 0;
            }
        }
        notePace(done, startNs);
        return false;
    }

    private boolean isTurnOver(int done, long startNs) {
        boolean checksClock = done < CLOCK_EVERY || done % CLOCK_EVERY == 0;
        return done >= TURN_MAX || (checksClock && nanoClock.getAsLong() - startNs >= TURN.toNanos());
    }

    /** Runs one item. An item must not throw; if it does, a new worker replaces this worker. */
    private void runItem(P piece) {
        try {
            work.run(piece);
        } catch (Throwable failure) {
            count.decrementAndGet();
            wakeOne();
            throw failure;
        }
    }

    /**
     * Yields by resubmitting this worker to the executor. Returns false if this worker must continue instead, for
     * example because the executor is full but not shut down.
     */
    private boolean tryYield(boolean interrupted) {
        NextTurn next = new NextTurn();
        try {
            start(next);
            return !next.ranInline();
        } catch (RejectedExecutionException e) {
            if (!interrupted && !isShutdown()) {
                return false;
            }
            exit(e);
            return true;
        }
    }

    /**
     * The task with which a worker resubmits itself. If the executor runs the task directly on the submitting thread,
     * the task returns at once and the worker continues. This keeps the stack from growing with each turn.
     */
    private final class NextTurn implements Runnable {

        private final Thread submitter = Thread.currentThread();
        private boolean submitted; // both flags are confined to the submitting thread
        private boolean now;

        @Override
        public void run() {
            if (Thread.currentThread() == submitter && !submitted) {
                now = true;
            } else {
                runWorker();
            }
        }

        boolean ranInline() {
            submitted = true;
            return now;
        }
    }
}
