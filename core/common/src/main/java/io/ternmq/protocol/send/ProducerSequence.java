package io.ternmq.protocol.send;

/**
 * The place of a batch among those that an idempotent producer sends to one partition.
 *
 * @param epoch the producer raises it when it restarts its numbering at 0
 * @param first the number of the batch's first message; it wraps to 0 after {@link Integer#MAX_VALUE}
 */
public record ProducerSequence(long producerId, int epoch, int first) {}
