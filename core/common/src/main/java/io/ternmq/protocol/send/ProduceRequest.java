package io.ternmq.protocol.send;

/**
 * One send to one shard, whose messages are stored atomically. The layers between an adapter and the broker read the
 * target, and pass the options on unread.
 *
 * @param messages read only during the call that sends them, so their buffers may be reused afterwards
 */
public record ProduceRequest(MessageSource messages, SendTarget target, StoreOptions options) {

    public String topic() {
        return target.topic();
    }

    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    public ProduceRequest with(MessageSource newMessages) {
        return newMessages == messages ? this : new ProduceRequest(newMessages, target, options);
    }

    /** Returns a request that outlives the call. The caller must {@linkplain MessageSource#release release} it. */
    public ProduceRequest retain() {
        return with(messages.retain());
    }
}
