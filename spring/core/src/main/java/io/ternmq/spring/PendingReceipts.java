package io.ternmq.spring;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * The futures of one transaction's asynchronous sends. They normally complete at the commit, so the transaction's own
 * thread would deadlock if it waited for one. If that thread does wait, the future completes at once with a
 * provisional receipt. Thread-safe.
 */
final class PendingReceipts {

    private static final Executor DEADLOCK_CHECK =
            CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

    private final Thread owner;
    private final Queue<Receipt<?>> futures = new ConcurrentLinkedQueue<>();
    private volatile boolean isClosed;

    PendingReceipts(Thread owner) {
        this.owner = owner;
        DEADLOCK_CHECK.execute(this::checkDeadlock);
    }

    <T> Receipt<T> add(T provisional) {
        Receipt<T> receipt = new Receipt<>();
        receipt.release = () -> receipt.complete(provisional);
        futures.add(receipt);
        return receipt;
    }

    <T> Receipt<T> failed(RuntimeException failure) {
        Receipt<T> receipt = new Receipt<>();
        receipt.completeExceptionally(failure);
        return receipt;
    }

    void close() {
        isClosed = true;
        futures.clear();
    }

    /**
     * Periodically checks whether the transaction's thread is blocked on a future. If so, completes the receipts that
     * were passed to {@code allOf} or {@code anyOf}. Those methods return plain futures, whose {@code join} this class
     * cannot intercept.
     */
    private void checkDeadlock() {
        if (LockSupport.getBlocker(owner) instanceof CompletableFuture.AsynchronousCompletionTask) {
            List<Receipt<?>> combined =
                    futures.stream().filter(Receipt::isCombined).toList();
            // completing a future runs the application's callbacks, which must not run on the JDK's timer thread
            if (!combined.isEmpty()) {
                var _ = CompletableFuture.runAsync(() -> combined.forEach(future -> future.release.run()));
            }
        }
        if (!isClosed) {
            DEADLOCK_CHECK.execute(this::checkDeadlock);
        }
    }

    /** The future of a send, or a stage derived from it. */
    final class Receipt<T> extends CompletableFuture<T> {

        private final AtomicInteger derivedCount = new AtomicInteger();

        /** Completes the send's future with the provisional receipt. */
        private volatile Runnable release = () -> {};

        private volatile boolean isAwaited;

        boolean isObserved() {
            return isAwaited || derivedCount.get() > 0;
        }

        private boolean isCombined() {
            return getNumberOfDependents() > derivedCount.get();
        }

        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            derivedCount.incrementAndGet();
            Receipt<U> derived = new Receipt<>();
            if (!isClosed) {
                derived.release = release;
                futures.add(derived);
            }
            return derived;
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            beforeWait();
            return super.get();
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            beforeWait();
            return super.get(timeout, unit);
        }

        @Override
        public T join() {
            beforeWait();
            return super.join();
        }

        private void beforeWait() {
            isAwaited = true;
            if (Thread.currentThread().equals(owner)) {
                release.run();
            }
        }
    }
}
