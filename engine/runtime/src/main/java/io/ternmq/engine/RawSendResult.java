package io.ternmq.engine;

import io.ternmq.SendReceipt;

/**
 * A receipt with the details that the command line prints.
 *
 * @param offsetId RocketMQ's offset message id, which encodes the storage position; empty if the engine reports none
 * @param partitionNumber the number of the receipt's partition in its topic; negative if it is not known
 */
public record RawSendResult(SendReceipt receipt, String offsetId, int partitionNumber) {}
