package io.ternmq;

/**
 * A prepared (half) message that consumers do not see yet. Closing it before a commit was attempted rolls it back. A
 * failed commit is never rolled back, because the local work is done: retry the commit, or leave it to the checker.
 * Not thread-safe.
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
     * Leaves the transaction to the checker when the outcome of the local work is unknown, for example after a
     * database commit timed out. Do not call {@link #close} afterwards, since it would roll back.
     */
    default void leaveToChecker() {}

    /** Rolls back, unless the transaction has ended or a commit was attempted. */
    @Override
    void close();
}
