package io.ternmq.spring;

import io.ternmq.Message;
import io.ternmq.TernMQException;
import io.ternmq.Transaction;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * A send or cancellation that waits for the outcome of a transaction. Exactly one of {@code commit}, {@code rollback}
 * and {@code abandon} is called.
 */
sealed interface PendingOperation {

    /** Returns how many messages or cancellations are only held in memory until the commit. */
    default int deferredCount() {
        return 0;
    }

    /** May throw to roll the transaction back. */
    default void beforeCommit() {}

    void commit(AfterCommitFailures failures);

    void rollback();

    /** Called when the transaction's outcome is unknown. The transaction's caller gets an exception in this case. */
    default void abandon() {
        rollback();
    }

    /**
     * Messages that are sent after the commit.
     *
     * @param queue identifies the destination queue, so that further operations on an unreachable queue can fail
     *     without waiting
     */
    record DeferredSend<T>(Object queue, List<Message> messages, Supplier<T> send, CompletableFuture<T> receipt)
            implements PendingOperation {
        @Override
        public int deferredCount() {
            return messages.size();
        }

        @Override
        public void commit(AfterCommitFailures failures) {
            try {
                failures.failIfUnavailable(queue);
                receipt.complete(send.get());
            } catch (RuntimeException e) { // also catches exceptions from interceptors and converters
                failures.notSent(queue, messages, e);
                receipt.completeExceptionally(e);
            }
        }

        @Override
        public void rollback() {
            receipt.cancel(false);
        }
    }

    /** A delayed message that is cancelled after the commit. */
    record DeferredCancellation(Object queue, String token, Runnable cancel) implements PendingOperation {

        @Override
        public int deferredCount() {
            return 1;
        }

        @Override
        public void commit(AfterCommitFailures failures) {
            try {
                failures.failIfUnavailable(queue);
                cancel.run();
            } catch (RuntimeException e) { // the failure is reported after the remaining operations have run
                failures.notCancelled(queue, token, e);
            }
        }

        @Override
        public void rollback() {}
    }

    /** An asynchronous send that failed at once. If the caller ignores its future, the transaction must not commit. */
    record FailedSend(RuntimeException failure, PendingReceipts.Receipt<?> receipt) implements PendingOperation {

        @Override
        public void beforeCommit() {
            if (!receipt.isObserved()) {
                throw failure;
            }
        }

        @Override
        public void commit(AfterCommitFailures failures) {}

        @Override
        public void rollback() {}
    }

    /**
     * Messages that have joined the transaction, or are half messages. If one of those cannot be committed or rolled back
     * here, the transaction checker resolves it later.
     */
    record StoredSend<T>(List<Transaction> halves, T result, CompletableFuture<T> receipt) implements PendingOperation {
        @Override
        public void commit(AfterCommitFailures failures) {
            end(Transaction::commit);
            receipt.complete(result);
        }

        @Override
        public void rollback() {
            receipt.cancel(false);
            end(Transaction::rollback);
        }

        @Override
        public void abandon() {
            halves.forEach(half ->
                    leaveToChecker(half, new IllegalStateException("the outcome of the transaction is unknown")));
            receipt.cancel(false);
        }

        private void end(Consumer<Transaction> decision) {
            for (Transaction half : halves) {
                try {
                    decision.accept(half);
                } catch (TernMQException e) {
                    leaveToChecker(half, e);
                }
            }
        }

        private void leaveToChecker(Transaction half, Exception cause) {
            LoggerFactory.getLogger(StoredSend.class)
                    .warn(
                            "Leaving message {} to the transaction checker: {}",
                            half.receipt().id(),
                            cause.toString());
            receipt.completeExceptionally(cause);
            half.leaveToChecker();
        }
    }
}
