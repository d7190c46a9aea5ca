package io.ternmq.protocol.receive;

/**
 * The result of a receive by lease.
 *
 * @param popTimeMs when the leases were taken, in epoch milliseconds; a lease is identified by this time, its queue
 *     and its offset
 * @param restCount a lower bound on the undelivered messages left in the queues
 * @param mode meaningful only if messages were found
 */
public record ReceiveOutcome(Kind kind, long popTimeMs, long restCount, DeliveryMode mode) {
    public enum Kind {
        FOUND,
        /** No message arrived before the timeout. */
        NOTHING,
        /** Too many long polls are pending. */
        TOO_MANY_WAIT
    }
}
