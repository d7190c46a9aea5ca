package io.ternmq.spring;

import java.time.Duration;

/**
 * Manually acknowledges a message or a batch. A listener with this parameter may return early and acknowledge from
 * another thread. Until then the message stays leased to this process and occupies one of the
 * {@link TernListener#concurrency} slots.
 *
 * <p>Only the first call on this object has an effect. If no call is made within
 * {@link TernListener#acknowledgeWithin} after the listener method returns, the message is retried. Thread-safe.
 */
public interface Acknowledgement {

    /** Acknowledges the message. */
    void ack();

    /**
     * Schedules a redelivery. Counts as an attempt.
     *
     * @param delay the time until redelivery; zero for immediately
     */
    void nack(Duration delay);

    /** Moves the message to the group's dead-letter topic. */
    void deadLetter();
}
