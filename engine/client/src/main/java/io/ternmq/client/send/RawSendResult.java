package io.ternmq.client.send;

import io.ternmq.SendReceipt;
import io.ternmq.protocol.partition.PartitionNumbers;

/**
 * The result of sending an already encoded message.
 *
 * @param offsetId RocketMQ's offset message id, which encodes the storage position
 * @param partitionNumber the number of the receipt's partition in its topic; negative if it is not known
 */
public record RawSendResult(SendReceipt receipt, String offsetId, int partitionNumber) {
    public RawSendResult(SendReceipt receipt, String offsetId) {
        this(receipt, offsetId, PartitionNumbers.UNKNOWN);
    }
}
