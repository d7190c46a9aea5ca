package io.ternmq.client.send;

import io.ternmq.SendReceipt;

/**
 * The result of sending an already encoded message.
 *
 * @param offsetId RocketMQ's offset message id, which encodes the storage position
 */
public record RawSendResult(SendReceipt receipt, String offsetId) {}
