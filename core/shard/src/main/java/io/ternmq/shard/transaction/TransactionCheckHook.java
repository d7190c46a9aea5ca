package io.ternmq.shard.transaction;

import io.ternmq.shard.record.HalfMessage;

/** Sends transaction checks to producers. A producer responds with an end-transaction request, or not at all. */
@FunctionalInterface
public interface TransactionCheckHook {
    /** Sends nothing. The check still counts, and the next follows after the interval. */
    TransactionCheckHook NO_OP = half -> {};

    /**
     * Sends a check to one producer of the half message's group. Successive checks rotate among the group's producers.
     * Called on the shard thread; must not block or throw.
     */
    void send(HalfMessage half);
}
