package io.ternmq.broker.send;

import io.ternmq.protocol.attribute.MessageType;

/** Notified of stored messages, on the sender's event loop. */
@FunctionalInterface
public interface StoredListener {
    /**
     * Called once per stored request.
     *
     * @param kind the type of the request's first message
     * @param bytes the total record size
     * @param sentMs when the request started, on the shard's monotonic clock
     */
    void stored(String topic, MessageType kind, int messages, long bytes, long sentMs);
}
