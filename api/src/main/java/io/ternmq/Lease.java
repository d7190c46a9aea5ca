package io.ternmq;

import java.time.Duration;
import java.time.Instant;

/**
 * A received message that is invisible to the rest of the group until the lease's deadline. An operation on an expired
 * lease throws {@link LeaseLostException}, because another member may have received the message.
 */
public interface Lease {

    /**
     * Returns the leased message.
     *
     * @return the message
     */
    ReceivedMessage message();

    /**
     * Returns when the message becomes visible again, unless it is acknowledged or the lease is extended.
     *
     * @return the deadline, by this process's clock
     */
    Instant deadline();

    /** Acknowledges the message, so that it is not delivered to the group again. */
    void ack();

    /**
     * Extends the lease.
     *
     * @param invisible the new invisible time, counted from now; 10 s to 3 h
     */
    void extend(Duration invisible);

    /**
     * Releases the message for redelivery. This counts as a delivery attempt.
     *
     * @param delay the time until redelivery; zero for immediately
     */
    void nack(Duration delay);

    /** Moves the message to the group's dead-letter topic. */
    void deadLetter();
}
