package io.ternmq.client.send;

import io.ternmq.SendReceipt;

/**
 * A stored half message that awaits commit or rollback.
 *
 * @param position its position in the broker's log
 * @param transactionId the broker's transaction id, or empty
 */
public record PreparedMessage(SendReceipt receipt, String producerGroup, long position, String transactionId) {}
