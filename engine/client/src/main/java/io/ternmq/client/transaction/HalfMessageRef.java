package io.ternmq.client.transaction;

/**
 * Identifies a half message to its broker.
 *
 * @param topic the destination topic
 * @param position its position in the log
 * @param offset its offset in the half-message queue
 * @param transactionId the broker's transaction id, or empty
 */
record HalfMessageRef(
        String producerGroup, String topic, long position, long offset, String id, String transactionId) {}
