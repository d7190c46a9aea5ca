package io.ternmq.broker.receive;

/** A consumer's disposition of a leased message. */
public sealed interface Settlement {
    /** Acknowledges the message. */
    Settlement ACKNOWLEDGED = new Acknowledged();

    /** Dead-letters the message. */
    Settlement DEAD_LETTERED = new DeadLettered("");

    record Acknowledged() implements Settlement {}

    /**
     * Dead-letters the message with a reason.
     *
     * @param failure a single line; may be empty
     */
    record DeadLettered(String failure) implements Settlement {}

    /**
     * Extends the lease.
     *
     * @param invisibleMs the new duration from now; at least 1
     */
    record Extended(long invisibleMs) implements Settlement {}

    /**
     * Reports a failure, so that the message is redelivered.
     *
     * @param delayMs at least 1
     * @param retryMax overrides the group's retry limit if it is higher
     */
    record Retried(long delayMs, int retryMax) implements Settlement {}

    /** Releases an unprocessed message for redelivery without counting an attempt. */
    record Released(long delayMs) implements Settlement {}
}
