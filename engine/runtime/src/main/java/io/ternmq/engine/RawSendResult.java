package io.ternmq.engine;

import io.ternmq.SendReceipt;

/**
 * A receipt with the details that the command line prints.
 *
 * @param offsetId RocketMQ's offset message id, which encodes the storage position; empty if the engine reports none
 * @param partitionNumber the number of the receipt's partition in its topic; negative if it is not known
 * @param isDuplicate whether nothing was stored, so that the receipt is that of an earlier send with the same id
 */
public record RawSendResult(SendReceipt receipt, String offsetId, int partitionNumber, boolean isDuplicate) {
    public RawSendResult(SendReceipt receipt, String offsetId, int partitionNumber) {
        this(receipt, offsetId, partitionNumber, false);
    }
}
