package io.ternmq.jdbc.consume;

import io.ternmq.LeaseLostException;
import io.ternmq.TernMQException;
import io.ternmq.engine.LeasedMessage;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Settles the leases of one topic's messages: those from this process's partitions, or those from one lane. */
interface MemberLeases {

    CompletableFuture<Void> ack(LeasedMessage lease);

    /**
     * Moves a message to the dead-letter topic, unless its lease is lost.
     *
     * @param copier stores the dead letter
     */
    CompletableFuture<Void> deadLetter(LeasedMessage lease, Supplier<CompletableFuture<DeadLetterCopy>> copier);

    /** Releases a message for redelivery without counting the attempt. */
    CompletableFuture<Void> release(LeasedMessage lease);

    CompletableFuture<Void> retry(LeasedMessage lease, Duration delay);

    CompletableFuture<LeasedMessage> extend(LeasedMessage lease, Duration invisible);

    static TernMQException leaseLost(LeasedMessage lease) {
        return new LeaseLostException("message " + lease.message().id()
                + ": its lease has expired, or it was already acknowledged or redelivered");
    }

    /** See {@link io.ternmq.protocol.window.DeliveryWindow#refund}. Only the owner of the partition can do that. */
    default void refund(LeasedMessage lease) {}
}
