package io.ternmq.spring;

import io.ternmq.Message;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.Transaction;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * A send or cancellation that waits for the outcome of a transaction. Exactly one of {@code commit}, {@code rollback}
 * and {@code abandon} is called.
 */
sealed interface PendingOperation {

    /** Whether the operation is only held in memory until the commit, and executed afterwards. */
    default boolean isDeferred() {
        return false;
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
     * A message that is sent after the commit.
     *
     * @param queue identifies the destination queue, so that further operations on an unreachable queue can fail
     *     without waiting
     */
    record DeferredSend(
            Object queue, Message message, Supplier<SendReceipt> send, CompletableFuture<SendReceipt> receipt)
            implements PendingOperation {

        @Override
        public boolean isDeferred() {
            return true;
        }

        @Override
        public void commit(AfterCommitFailures failures) {
            try {
                failures.failIfUnavailable(queue);
                receipt.complete(send.get());
            } catch (RuntimeException e) { // also catches exceptions from interceptors and converters
                failures.notSent(queue, message, e);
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
        public boolean isDeferred() {
            return true;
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

    /** A message that is already stored in the transaction. The commit only has to complete its receipt. */
    record JoinedSend(SendReceipt stored, CompletableFuture<SendReceipt> receipt) implements PendingOperation {

        @Override
        public void commit(AfterCommitFailures failures) {
            receipt.complete(stored);
        }

        @Override
        public void rollback() {
            receipt.cancel(false);
        }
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

    /** A half message. If it cannot be committed or rolled back here, the transaction checker resolves it later. */
    record PreparedSend(Transaction half, CompletableFuture<SendReceipt> receipt) implements PendingOperation {

        @Override
        public void commit(AfterCommitFailures failures) {
            try {
                half.commit();
                receipt.complete(half.receipt());
            } catch (TernMQException e) {
                leaveToChecker(e);
            }
        }

        @Override
        public void rollback() {
            receipt.cancel(false);
            try {
                half.rollback();
            } catch (TernMQException e) {
                leaveToChecker(e);
            }
        }

        @Override
        public void abandon() {
            leaveToChecker(new IllegalStateException("the outcome of the transaction is unknown"));
        }

        private void leaveToChecker(Exception cause) {
            LoggerFactory.getLogger(PreparedSend.class)
                    .warn(
                            "Leaving message {} to the transaction checker: {}",
                            half.receipt().id(),
                            cause.toString());
            receipt.completeExceptionally(cause);
            half.leaveToChecker();
        }
    }
}
