package io.ternmq.client.lease;

import io.ternmq.engine.LeasedMessage;
import io.ternmq.protocol.remoting.ReceiptHandle;

/**
 * The {@link LeasedMessage#handle} of this client. The messages of one queue in one response differ only in their
 * offsets, so they share an instance.
 *
 * @param topic the topic to acknowledge on
 * @param receipt the receipt handle of one of the messages
 * @param isShared whether a message's offset replaces the one in the receipt handle
 */
record PopHandle(String topic, ReceiptHandle receipt, boolean isShared) {
    static PopHandle of(LeasedMessage lease) {
        return (PopHandle) lease.handle();
    }

    long offset(LeasedMessage lease) {
        return isShared ? lease.message().offset() : receipt.offset();
    }

    ReceiptHandle receiptAt(long offset) {
        return new ReceiptHandle(
                receipt.startOffset(),
                receipt.popTimeMs(),
                receipt.invisibleMs(),
                receipt.reviveQueueId(),
                receipt.mark(),
                receipt.broker(),
                receipt.queueId(),
                offset);
    }
}
