package io.ternmq.client.lease;

import io.ternmq.engine.LeasedMessage;
import io.ternmq.protocol.remoting.ReceiptHandle;
import org.jspecify.annotations.Nullable;

/**
 * The {@link LeasedMessage#handle} of this client. The messages of one queue in one response differ only in their
 * offsets, so they share an instance.
 */
final class PopHandle {
    private final String topic;
    private final ReceiptHandle receipt;
    private final boolean isShared;
    private volatile @Nullable AckCall ackCall;

    /**
     * @param topic the topic to acknowledge on
     * @param receipt the receipt handle of one of the messages
     * @param isShared whether a message's offset replaces the one in the receipt handle
     */
    PopHandle(String topic, ReceiptHandle receipt, boolean isShared) {
        this.topic = topic;
        this.receipt = receipt;
        this.isShared = isShared;
    }

    static PopHandle of(LeasedMessage lease) {
        return (PopHandle) lease.handle();
    }

    String topic() {
        return topic;
    }

    ReceiptHandle receipt() {
        return receipt;
    }

    boolean isShared() {
        return isShared;
    }

    /** Returns the request that carries the latest acknowledgement made with this handle, or null. */
    @Nullable
    AckCall ackCall() {
        return ackCall;
    }

    void ackCall(AckCall call) {
        ackCall = call;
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
