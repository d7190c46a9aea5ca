package io.ternmq.spi;

import org.jspecify.annotations.Nullable;

/** How a send or a cancellation takes part in a transaction. A {@link TransactionSource} chooses it. */
public sealed interface SendRoute {

    /**
     * Returns the transaction whose outcome is awaited.
     *
     * @return null if there is no outcome to wait for
     */
    @Nullable
    CurrentTransaction transaction();

    /**
     * The operation is written within the transaction of a database.
     *
     * @param resource as for {@link io.ternmq.TernMQ#joining}
     * @param transaction null if its outcome cannot be observed. An asynchronous send then throws its failure
     */
    record Join(Object resource, @Nullable CurrentTransaction transaction) implements SendRoute {}

    /**
     * The message is {@linkplain io.ternmq.TernMQ#prepare prepared}, and committed with the transaction. A cancellation
     * throws, and so does a send if the queue has no transaction checker.
     *
     * @param transaction gets the half messages
     * @param remedy ends the text of that exception
     */
    record Prepare(CurrentTransaction transaction, String remedy) implements SendRoute {}

    /**
     * The operation runs after the commit, and is lost if the process crashes in between.
     *
     * @param transaction null if it has ended, so that the operation runs now
     * @param usesOutbox whether the operation is then stored in the outbox, if there is one
     */
    record AfterCommit(@Nullable CurrentTransaction transaction, boolean usesOutbox) implements SendRoute {}
}
