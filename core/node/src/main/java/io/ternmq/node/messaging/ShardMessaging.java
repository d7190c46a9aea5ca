package io.ternmq.node.messaging;

import io.ternmq.broker.assignment.Assignments;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.receive.ConsumeService;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.send.ProduceService;
import io.ternmq.broker.send.RecallService;
import io.ternmq.broker.send.SendBackService;
import io.ternmq.node.Caller;
import io.ternmq.node.CallerLoop;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardIdentity;
import io.ternmq.protocol.limit.MemoryAccount;
import org.agrona.concurrent.EpochClock;

/** The part of {@link Messaging} that belongs to one shard, for as long as this node leads it. Thread-safe. */
public final class ShardMessaging {
    final LocalShard shard;
    final Broker broker;
    final ProduceService produce;
    final RecallService recalls;
    final SendBackService sendBacks;
    final ConsumerRules rules;
    final ConsumeService consume;
    final Assignments assignments;
    private final GroupMembers members;
    private final TopicRoutes routes;

    ShardMessaging(LocalShard shard) {
        this.shard = shard;
        this.broker = shard.broker();
        this.produce = new ProduceService(broker, shard.identity().produceOptions());
        this.recalls = new RecallService(broker, shard.identity().brokerName());
        this.sendBacks = new SendBackService(broker);
        this.rules = new ConsumerRules(broker, shard.identity().creation());
        this.consume = new ConsumeService(broker, rules);
        this.assignments = new Assignments(broker, rules);
        this.members = new GroupMembers(shard);
        this.routes = new TopicRoutes(shard);
    }

    static ShardMessaging of(LocalShard shard) {
        return shard.service(ShardMessaging.class);
    }

    /**
     * Returns a session for the caller. Call on the caller's event loop. The session may be kept for the caller's
     * lifetime.
     */
    public ShardSession session(Caller caller) {
        return session(shard.client(caller));
    }

    ShardSession session(Client client) {
        return new ShardSession(this, client);
    }

    public ShardIdentity identity() {
        return shard.identity();
    }

    public GroupMembers members() {
        return members;
    }

    public TopicRoutes routes() {
        return routes;
    }

    /** Returns the memory account for state that is discarded when this node stops leading the shard. */
    public MemoryAccount memory() {
        return broker.memory();
    }

    /** Returns the wall clock, which may jump. */
    public EpochClock clock() {
        return broker.clock();
    }

    /** Returns the shard's monotonic time in epoch milliseconds. */
    public long timeMs() {
        return broker.timeMs();
    }

    /** Makes the shard process this event loop's requests after the loop has read from all its connections. */
    public void scheduleWork(CallerLoop loop) {
        loop.commands(shard).scheduleWork();
    }

    /** Makes the shard process the loop's requests now. */
    public void work(CallerLoop loop) {
        loop.commands(shard).work();
    }
}
