package io.ternmq.runtime.consume;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Runs work items in FIFO order with bounded concurrency. A worker runs until the queue is empty, and starts another
 * worker if it finds several items queued. Fast items thus share one thread wake-up, while slow ones soon occupy all
 * workers. A worker periodically yields by resubmitting itself, to be fair to other users of the executor. It yields
 * immediately after an interrupt, which must not affect the next item. Thread-safe.
 *
 * @param <P> the item type
 */
final class Workers<P> {

    /** A worker yields after this many items. */
    static final int TURN_MAX = 128;

    /** A worker yields after this time. */
    static final Duration TURN = Duration.ofMillis(20);

    /** The clock is read after each of a turn's first items, then once per this many. */
    private static final int CLOCK_EVERY = 8;

    private final Executor executor;
    private final int countMax;
    private final LongSupplier nanoClock;
    private final Work<P> work;
    private final Queue<P> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();

    /**
     * Processes work items.
     *
     * @param <P> the item type
     */
    interface Work<P> {

        /** Processes an item. Must not throw. */
        void begin(P piece);

        /** Called with the items that cannot run because the executor rejected the worker. */
        void refused(List<P> pieces, RejectedExecutionException why);
    }

    Workers(Executor executor, int countMax, LongSupplier nanoClock, Work<P> work) {
        this.executor = executor;
        this.countMax = countMax;
        this.nanoClock = nanoClock;
        this.work = work;
    }

    void add(List<P> pieces) {
        waiting.addAll(pieces);
        wakeOne();
    }

    /** Removes and returns all queued items. */
    List<P> takeBack() {
        List<P> all = new ArrayList<>();
        for (P piece = waiting.poll(); piece != null; piece = waiting.poll()) {
            all.add(piece);
        }
        return all;
    }

    /** Returns whether the executor has been shut down. */
    boolean areDismissed() {
        return executor instanceof ExecutorService service && service.isShutdown();
    }

    private void wakeOne() {
        if (waiting.isEmpty() || !mayCome()) {
            return;
        }
        try {
            start(this::come);
        } catch (RejectedExecutionException e) {
            leave(e);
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

    private boolean mayCome() {
        int now = count.get();
        while (now < countMax) {
            if (count.compareAndSet(now, now + 1)) {
                return true;
            }
            now = count.get();
        }
        return false;
    }

    /** Ends this worker. Queued items are left to the other workers, or rejected if none remains. */
    private void leave(RejectedExecutionException why) {
        if (count.decrementAndGet() == 0 || areDismissed()) {
            List<P> left = takeBack();
            if (!left.isEmpty()) {
                work.refused(left, why);
            }
        }
    }

    private void come() {
        // Before taking the first item, so that items also start in order on a direct executor.
        if (severalWait()) {
            wakeOne();
        }
        while (!workOn()) {
            count.decrementAndGet();
            if (waiting.isEmpty() || !mayCome()) { // recheck, or an item added while this worker exits would be stranded
                return;
            }
        }
    }

    /** Runs items. Returns false if the queue is empty, true if the worker has yielded. */
    private boolean workOn() {
        long beganNs = nanoClock.getAsLong();
        int done = 0;
        for (P piece = waiting.poll(); piece != null; piece = waiting.poll()) {
            begin(piece);
            done++;
            boolean interrupted = Thread.interrupted();
            if ((interrupted || isOver(done, beganNs)) && !waiting.isEmpty()) {
                if (endsTurn(interrupted)) {
                    return true;
                }
                beganNs = nanoClock.getAsLong();
                done = 0;
            }
        }
        return false;
    }

    private boolean isOver(int done, long beganNs) {
        boolean looks = done < CLOCK_EVERY || done % CLOCK_EVERY == 0;
        return done >= TURN_MAX || (looks && nanoClock.getAsLong() - beganNs >= TURN.toNanos());
    }

    /** Runs one item, and replaces the worker if it throws nevertheless. */
    private void begin(P piece) {
        try {
            work.begin(piece);
        } catch (Throwable failure) {
            count.decrementAndGet();
            wakeOne();
            throw failure;
        }
    }

    /** Yields. Returns false if this worker must continue instead, for example because the executor is merely full. */
    private boolean endsTurn(boolean interrupted) {
        NextTurn next = new NextTurn();
        try {
            start(next);
            return !next.isNow();
        } catch (RejectedExecutionException e) {
            if (!interrupted && !areDismissed()) {
                return false;
            }
            leave(e);
            return true;
        }
    }

    private boolean severalWait() {
        Iterator<P> pieces = waiting.iterator();
        if (!pieces.hasNext()) {
            return false;
        }
        P unused = pieces.next();
        return pieces.hasNext();
    }

    /**
     * A worker's resubmission. On a direct executor the worker continues instead, because turns would otherwise nest
     * on the stack.
     */
    private final class NextTurn implements Runnable {

        private final Thread asking = Thread.currentThread();
        private boolean asked; // both flags are confined to the submitting thread
        private boolean now;

        @Override
        public void run() {
            if (Thread.currentThread() == asking && !asked) {
                now = true;
            } else {
                come();
            }
        }

        boolean isNow() {
            asked = true;
            return now;
        }
    }
}
