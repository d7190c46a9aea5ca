package io.ternmq.node.messaging;

import io.ternmq.broker.assignment.Assignments;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.receive.ConsumeService;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.send.ProduceService;
import io.ternmq.node.Caller;
import io.ternmq.node.LocalShard;

/** The messaging services of a shard that this node leads, shared by all protocols. Thread-safe. */
public final class ShardMessaging {
    final Messaging messaging;
    final LocalShard shard;
    final ProduceService produce;
    final ConsumerRules rules;
    final ConsumeService consume;
    final Assignments assignments;

    ShardMessaging(Messaging messaging, LocalShard shard) {
        Broker broker = shard.broker();
        this.messaging = messaging;
        this.shard = shard;
        this.produce = new ProduceService(broker, shard.identity().produceOptions());
        this.rules = new ConsumerRules(broker, shard.identity().creation());
        this.consume = new ConsumeService(broker, rules);
        this.assignments = new Assignments(broker, rules);
    }

    /** The shard's node must have a {@link Messaging}. */
    public static ShardMessaging of(LocalShard shard) {
        return shard.service(ShardMessaging.class);
    }

    /** Call on the caller's event loop; the session may be kept for as long as the caller. */
    public ShardSession session(Caller caller) {
        return session(shard.client(caller));
    }

    ShardSession session(Client client) {
        return new ShardSession(this, client);
    }
}
