package io.ternmq.node.messaging;

import io.ternmq.broker.account.Authentication;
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
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardIdentity;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.send.ProduceRequest;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** The messaging services of a shard that this node leads, shared by all protocols. Thread-safe. */
public final class ShardMessaging {
    final LocalShard shard;
    final Broker broker;
    final ProduceService produce;
    final RecallService recalls;
    final SendBackService sendBacks;
    final ConsumerRules rules;
    final ConsumeService consume;
    final Assignments assignments;
    private final Messaging messaging;
    private final GroupMembers members;
    private final TopicRoutes routes;

    ShardMessaging(Messaging messaging, LocalShard shard) {
        this.messaging = messaging;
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

    /** The shard's node must have a {@link Messaging}. */
    public static ShardMessaging of(LocalShard shard) {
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

    /**
     * Stores messages in the shard that their ordering key maps to, for senders that do not apply TernMQ's partitioner
     * themselves. If the topic was created before the unified partitioner was introduced, the messages stay in the
     * shard at which they arrived.
     */
    public void sendByKey(
            Caller caller, Profile profile, ProduceRequest request, String key, ProduceCallback callback) {
        TopicLayout layout = messaging.shardCount() == 1 ? null : messaging.chooser.layout(request.topic());
        ShardHandle target = layout != null && layout.isUnified() && Names.isShardedTopic(request.topic())
                ? messaging.chooser.byOrderingKey(layout, key)
                : null;
        if (target == null || target.number() == shard.number()) {
            session(caller).send(request, callback);
            return;
        }
        MessageFields fields = new MessageFields();
        List<Outgoing> messages = new ArrayList<>(request.count());
        for (int i = 0; i < request.count(); i++) {
            request.next(fields.clear());
            messages.add(Outgoing.of(fields));
        }
        // count the send here, because the node that stores it cannot apply this connection's rate limit
        if (target.local() == null) {
            caller.onSent(request.count(), request.contentBytes(), timeMs());
        }
        messaging.send(caller, Send.of(profile, request.topic(), messages), new ForwardedSend(callback));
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

    public Authentication authentication() {
        return broker.authentication();
    }

    /** Returns the account that this shard's connections are charged to. */
    public MemoryAccount memory() {
        return broker.memory();
    }

    /** Charges a new connection to the memory budget. Returns null if it fits, or else the reason to reject it. */
    public @Nullable String chargeConnection(int bytes) {
        return memory().tryCharge(MemoryUse.CONNECTIONS, bytes)
                ? null
                : memory().reportRejection(MemoryUse.CONNECTIONS);
    }

    public void releaseConnection(int bytes) {
        memory().release(MemoryUse.CONNECTIONS, bytes);
    }

    /** Returns the wall clock, which may jump. */
    public EpochClock clock() {
        return broker.clock();
    }

    /** Returns the shard's monotonic time in epoch milliseconds. */
    public long timeMs() {
        return broker.timeMs();
    }

    /** Runs work that is too slow for an event loop. */
    public void offload(Runnable work) {
        broker.readers().offload(work);
    }

    /** Makes the shard process the loop's requests once the loop has read from all its connections. */
    public void scheduleWork(CallerLoop loop) {
        loop.commands(shard).scheduleWork();
    }

    /** Makes the shard process the loop's requests now. */
    public void work(CallerLoop loop) {
        loop.commands(shard).work();
    }

    /** Removes expired members and queue locks, and samples the traffic totals. Call every few seconds. */
    public void sweep() {
        broker.removeExpired();
        broker.traffic().sampleTotals();
    }
}
