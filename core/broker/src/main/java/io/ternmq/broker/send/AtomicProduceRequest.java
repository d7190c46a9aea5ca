package io.ternmq.broker.send;

import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.shard.command.AppendRule;

/** A request for a single message, undelayed or timed, that is stored atomically with other changes. */
public interface AtomicProduceRequest extends ProduceRequest {
    AppendRule alongside();
}
