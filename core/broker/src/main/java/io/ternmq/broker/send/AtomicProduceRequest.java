package io.ternmq.broker.send;

import io.ternmq.protocol.message.MqttOrigin;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.shard.command.AppendRule;

/** A request to store one message atomically with other changes. The message may have a delivery time. */
public interface AtomicProduceRequest extends ProduceRequest {
    AppendRule alongside();

    /** Returns whether the server itself has set the message's properties of {@link MqttOrigin}, if it has any. */
    default boolean hasTrustedOrigin() {
        return false;
    }

    /** Returns whether the message is forwarded if its partition is in another shard. */
    default boolean isForwardable() {
        return false;
    }
}
