package io.ternmq;

/**
 * A prepared (half) message that consumers do not see yet. Closing the transaction rolls it back, unless a commit was
 * attempted. A failed commit is never rolled back, because the application's local transaction has already completed.
 * In that case retry the commit, or leave the decision to the transaction checker. Not thread-safe.
 */
public interface Transaction extends AutoCloseable {

    /**
     * Returns the receipt of the prepared message.
     *
     * @return the receipt
     */
    SendReceipt receipt();

    /**
     * Commits the message, making it visible to consumers. May be retried after any failure.
     *
     * @throws OutcomeUnknownException if no response arrived, or the message was already resolved and is no longer
     *     known
     * @throws TernMQException if the commit failed; the checker will resolve the transaction
     * @throws IllegalStateException if the transaction has ended, or a rollback was attempted
     */
    void commit();

    /**
     * Rolls the message back, so that it is never delivered. May be retried after any failure.
     *
     * @throws TernMQException if the rollback failed; the checker will resolve the transaction
     * @throws IllegalStateException if the transaction has ended, or a commit was attempted
     */
    void rollback();

    /**
     * Leaves the decision to the transaction checker. Use it when the outcome of the local work is unknown, for
     * example after a database commit timed out. Do not call {@link #close} afterwards, because closing would roll the
     * message back.
     */
    default void leaveToChecker() {}

    /** Rolls back, unless the transaction has ended or a commit was attempted. */
    @Override
    void close();
}
