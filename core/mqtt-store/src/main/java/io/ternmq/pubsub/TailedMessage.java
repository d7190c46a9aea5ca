package io.ternmq.pubsub;

import io.ternmq.protocol.message.MessageRecord;

/** A message in the form in which an adapter delivers it. */
public interface TailedMessage {
    /** Returns the location, encoded by {@link MessageLocation}. */
    long location();

    long queueOffset();

    int heldBytes();

    /** Copies a record, which may be reused afterwards. Called on any thread. */
    @FunctionalInterface
    interface Decoder<M extends TailedMessage> {
        M decode(MessageRecord record, long location);
    }
}
