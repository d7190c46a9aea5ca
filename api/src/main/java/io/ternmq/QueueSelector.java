package io.ternmq;

import java.util.List;

/**
 * Selects the partition for a message, like a Kafka partitioner. Implementations must be thread-safe; any state
 * belongs to one producer.
 *
 * @see QueueSelectors
 */
@FunctionalInterface
public interface QueueSelector {

    /**
     * Selects a partition.
     *
     * @param message the message to send
     * @param partitions the writable partitions, sorted and non-empty. On a retry, the partitions that failed are left
     *     out if others remain. They are not left out if {@link #isBound} is true for the message
     * @return one of the partitions
     */
    Partition select(Message message, List<Partition> partitions);

    /**
     * Returns whether retries of a message must go to the partition first selected, to preserve ordering.
     *
     * @param message the message to send
     * @return by default, true if the message has an ordering group
     */
    default boolean isBound(Message message) {
        return message.orderingGroup().isPresent();
    }

    /**
     * Receives the result of a send, so that the selector can avoid slow brokers.
     *
     * @param partition the partition that was used
     * @param nanos the latency in nanoseconds
     * @param failed whether the send failed
     */
    default void sent(Partition partition, long nanos, boolean failed) {}
}
