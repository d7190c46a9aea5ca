package io.ternmq;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The rejected and the delayed messages of an {@linkplain TernMQBuilder#outbox outbox}. The operations need only its
 * database, so they work while the server is down. Thread-safe; throws the same exceptions as {@link Admin}.
 *
 * <p>An {@code id} is the id from a send receipt. If several messages have it, the operation applies to all of them.
 */
public interface OutboxMessages {

    /**
     * A message that waits in the outbox.
     *
     * @param sender the name of the instances that sent it, as {@code tern outbox status} shows it
     * @param message the message under the topic that it was sent to; its partition and offset have no meaning
     * @param truncated whether the body is cut off, which happens beyond 4 KiB
     * @param time when it was rejected, or when it is due
     * @param failure why the server has rejected it; empty for a delayed message
     */
    record Entry(String sender, ReceivedMessage message, boolean truncated, Instant time, Optional<String> failure) {}

    /**
     * Counts the messages that the server has rejected.
     *
     * @return the number that have been neither retried nor cancelled
     */
    long rejectedCount();

    /**
     * Lists the rejected messages that have been neither retried nor cancelled.
     *
     * @param countMax 1 to 1,000
     * @return the entries, newest first
     */
    List<Entry> rejected(int countMax);

    /**
     * Counts the delayed messages.
     *
     * @return the number that are not due yet
     */
    long delayedCount();

    /**
     * Lists the delayed messages that are due next.
     *
     * @param countMax 1 to 1,000
     * @return the entries in the order of delivery
     */
    List<Entry> delayed(int countMax);

    /**
     * Makes a rejected or delayed message due now. It is relayed after the messages that are due already, including
     * those with its key.
     *
     * @param id the message id
     * @return false if no rejected or delayed message has this id
     */
    boolean retry(String id);

    /**
     * Retries all rejected messages, oldest first.
     *
     * @return how many were retried
     */
    long retryRejected();

    /**
     * Cancels a rejected or delayed message, so that it never reaches the server.
     *
     * @param id the message id
     * @return false if no rejected or delayed message has this id
     */
    boolean cancel(String id);

    /**
     * Deletes all rejected messages, including the copies that are kept of retried and cancelled ones.
     *
     * @return how many had been neither retried nor cancelled
     */
    long cancelRejected();
}
