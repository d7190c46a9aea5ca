package io.ternmq.node.messaging;

import io.ternmq.broker.send.RoundRobin;
import io.ternmq.node.Caller;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRouter;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.receive.ChangedLease;
import io.ternmq.protocol.receive.Settlement;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.send.ProduceRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sends, receives and acknowledges messages across all shards. One instance per node; thread-safe. Call each method on
 * the caller's event loop. The callback runs once on that loop, possibly before the method returns.
 */
public final class Messaging {
    final ShardRouter router;
    final ShardChooser chooser;
    private final Node node;
    private final RoundRobin receiveTurns = new RoundRobin();

    /** Creates the service, and registers the messaging requests that other nodes may send to this node. */
    public Messaging(Node node) {
        this.node = node;
        this.router = node.router();
        this.chooser = new ShardChooser(router);
        node.provide(ShardMessaging.class, ShardMessaging::new);
        node.register(
                StoreMessages.class,
                TopicLayout.FindTopicLayout.class,
                LeaseMessages.class,
                AwaitDeliverable.class,
                SettleLease.class);
    }

    public Node node() {
        return node;
    }

    /**
     * Returns the messaging service of one shard, for clients that choose the shard themselves, as RocketMQ clients do.
     */
    public ShardMessaging on(LocalShard shard) {
        return ShardMessaging.of(shard);
    }

    public int shardCount() {
        return router.count();
    }

    public String brokerName(int shard) {
        return router.shard(shard).brokerName();
    }

    /** @throws RejectedException if no shard has that broker name */
    public int shardNumber(String brokerName) {
        return chooser.named(brokerName).number();
    }

    /**
     * Stores all the messages in one shard. The shard is chosen by the first of these that is present: the shard named
     * in the request, the ordering key, the message id. If none is present, the shards are tried round-robin until one
     * accepts the messages.
     */
    public void send(Caller caller, Send send, Callback<Sent> callback) {
        try {
            caller.principal().requireSend(send.topic());
            route(caller, send, callback).start(send.property(PropertyNames.UNIQUE_KEY));
        } catch (RejectedException rejection) {
            callback.onRejected(rejection);
        }
    }

    /**
     * Stores messages in the shard that their ordering key maps to, for senders that do not apply TernMQ's partitioner
     * themselves. For an older topic that predates this partitioner, the messages stay in the shard that received them.
     */
    public void sendByKey(
            ShardMessaging arrivedAt,
            Caller caller,
            Profile profile,
            ProduceRequest request,
            String key,
            ProduceCallback callback) {
        TopicLayout layout = chooser.isSharded(request.topic()) ? chooser.layout(request.topic()) : null;
        ShardHandle target = layout != null && layout.isUnified() ? chooser.byOrderingKey(layout, key) : null;
        if (target == null || target.number() == arrivedAt.shard.number()) {
            arrivedAt.session(caller).send(request, callback);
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
            caller.onSent(request.count(), request.contentBytes(), arrivedAt.timeMs());
        }
        Send send = Send.of(profile, request.topic(), messages);
        send(caller, send, callback.after(sent -> callback.onSuccess(new ForwardedSend(sent.receipts()))));
    }

    RoutedSend route(Caller caller, Send send, Callback<Sent> callback) {
        Send named = router.metadata().isReplicated() ? send.withIds(node.timeMs()) : send;
        return new RoutedSend(router, chooser, caller, named, callback);
    }

    /** Call once per connection. */
    public DirectSender directSender(Caller caller, Profile profile) {
        return new DirectSender(this, caller, profile);
    }

    /**
     * Leases messages from the first shard that has any. A shard that lacks the topic or has no leader is asked again
     * during the wait. The request is rejected if every shard rejects it, or if any shard rejects it as invalid or
     * forbidden.
     *
     * @return an action that cancels the receive; the callback does not run afterwards, and any messages that the
     *     cancelled receive leases are released
     */
    public Runnable receive(Caller caller, Receive receive, Callback<Received> callback) {
        List<ShardHandle> shards = new ArrayList<>(router.shards());
        shards.removeIf(shard -> !receive.includes(shard.number()));
        if (shards.isEmpty()) {
            throw new IllegalArgumentException("shards: none (expected: at least one of " + router.count() + ")");
        }
        if (shards.size() > 1) {
            // the round-robin counter is keyed by a hash, because the group and topic names are not validated yet and
            // could be arbitrarily long
            String source = Integer.toString(Objects.hash(receive.group(), receive.topic()));
            Collections.rotate(
                    shards, -Math.floorMod(receiveTurns.counter(source).getAndIncrement(), shards.size()));
        }
        ShardedReceive pending = new ShardedReceive(caller, receive, shards, node::timeMs, callback);
        pending.start();
        return pending::cancel;
    }

    public void settle(Caller caller, LeaseId lease, Settlement settlement, Callback<ChangedLease> callback) {
        settle(caller, lease, settlement, null, callback);
    }

    /**
     * Settles a leased message, for example by acknowledging it.
     *
     * @param member the consumer to list as a member of the lease's group for another minute; may be null
     */
    public void settle(
            Caller caller,
            LeaseId lease,
            Settlement settlement,
            @Nullable PollingMember member,
            Callback<ChangedLease> callback) {
        if (lease.shard() < 0 || lease.shard() >= router.count()) {
            callback.onRejected(new RejectedException(
                    ErrorCode.ILLEGAL,
                    "lease: of shard " + lease.shard() + " (expected: 0.." + (router.count() - 1) + ")"));
        } else {
            var unused = router.shard(lease.shard()).call(caller, new SettleLease(lease, settlement, member), callback);
        }
    }
}
