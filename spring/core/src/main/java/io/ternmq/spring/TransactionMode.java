package io.ternmq.spring;

/** How a {@link TernTemplate} or a {@link io.ternmq.TernMQ} bean treats a send inside a Spring transaction. */
public enum TransactionMode {

    /**
     * The message is part of the transaction: it is stored if and only if the transaction commits. Requires a queue in
     * the transaction's database, or an {@linkplain io.ternmq.TernMQBuilder#outbox outbox} there.
     * In a transaction on another database, the send throws. A read-only transaction
     * has nothing to join, so its messages are sent after it.
     */
    JOINED,

    /**
     * The message is sent after the commit, and never after a rollback. It is lost if the process crashes between
     * commit and send.
     */
    AFTER_COMMIT,

    /**
     * The message is stored immediately as a half message and becomes visible after the commit. If the process crashes
     * in between, the {@link io.ternmq.TransactionChecker} resolves it. A cancellation throws.
     */
    PREPARED,

    /** The message is sent immediately, regardless of the transaction's outcome. */
    IMMEDIATE,

    /**
     * The default. It is {@link #JOINED} if the queue or its outbox is in the transaction's database, and otherwise
     * {@link #PREPARED} if the queue has a {@link io.ternmq.TransactionChecker}. Otherwise the send throws.
     */
    AUTO
}
