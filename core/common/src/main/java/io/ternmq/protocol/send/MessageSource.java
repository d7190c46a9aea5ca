package io.ternmq.protocol.send;

import io.ternmq.protocol.message.MessageFields;

/** The messages of one send, which the broker reads in place from the adapter's own format. Not thread-safe. */
public interface MessageSource {
    /** Returns the number of messages, which is known before any is decoded. */
    int count();

    /** Returns the approximate total size of the bodies and properties. */
    long contentBytes();

    /**
     * Fills in the next message: body, properties, flags, creation time and retry count, but not topic, queue or
     * hosts.
     *
     * @param message initially empty
     */
    void next(MessageFields message);

    /**
     * Returns the source on which {@link #count} and {@link #next} may be called. Validating a compressed batch is
     * expensive, so the broker calls this method only after it has checked the sender's rights and quota.
     *
     * @param needsBodyCrcs whether the shard recognizes a repeated batch by the checksums of its bodies
     */
    default MessageSource validated(boolean needsBodyCrcs) {
        return this;
    }

    /** Returns the same messages, from the first, in a source that stays valid until its {@link #release}. */
    MessageSource retain();

    default void release() {}
}
