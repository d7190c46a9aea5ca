package io.ternmq.broker.send;

import io.ternmq.shard.catalog.MessageType;

/** Notified of stored messages, on the sender's event loop. */
@FunctionalInterface
public interface StoredListener {
    /**
     * Called once per stored request.
     *
     * @param kind the type of its first message
     * @param bytes the total record size
     * @param sentMs the start of the request in shard time
     */
    void stored(String topic, MessageType kind, int messages, long bytes, long sentMs);
}
