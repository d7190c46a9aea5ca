package io.ternmq.broker.send;

import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.shard.command.AppendRule;

/** A request to store one message atomically with other changes. The message may have a delivery time. */
public interface AtomicProduceRequest extends ProduceRequest {
    AppendRule alongside();

    /** Returns whether the message is forwarded if its partition is in another shard. */
    default boolean isForwardable() {
        return false;
    }
}
