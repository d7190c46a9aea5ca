package io.ternmq.http.messaging;

import io.ternmq.node.Caller;
import io.ternmq.node.SiteGate;
import io.ternmq.node.messaging.Delivery;
import io.ternmq.node.messaging.LeaseId;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.node.messaging.PollingMember;
import io.ternmq.node.messaging.Profile;
import io.ternmq.node.messaging.Receive;
import io.ternmq.node.messaging.Send;
import io.ternmq.node.messaging.Sent;
import io.ternmq.protocol.receive.Settlement;
import io.ternmq.protocol.request.Callback;
import org.jspecify.annotations.Nullable;

/** Implements HTTP messaging for a standalone server, a cluster node or an embedded instance. */
public record NodeMessaging(Messaging shards) implements HttpMessaging {

    @Override
    public int shardCount() {
        return shards.shardCount();
    }

    @Override
    public int shardNumber(String brokerName) {
        return shards.shardNumber(brokerName);
    }

    @Override
    public @Nullable Integer partitionNumber(String topic, String brokerName, int queueId) {
        return shards.topics().number(topic, shardNumber(brokerName), queueId);
    }

    @Override
    public SiteGate siteGate() {
        return shards.node().siteGate();
    }

    @Override
    public void send(Caller caller, Send send, Callback<Sent> callback) {
        shards.send(caller, send, callback);
    }

    @Override
    public Runnable receive(Caller caller, Take take, Callback<Taken> callback) {
        Receive receive = Receive.of(Profile.HTTP, take.group(), take.subscription())
                .count(take.count())
                .waitMs(take.waitMs())
                .leaseMs(take.leaseMs())
                .member(take.member())
                .shards(shard -> take.shard().orElse(shard) == shard);
        return shards.receive(
                caller,
                receive,
                callback.after(received -> callback.onSuccess(new Taken(
                        received.deliveries().stream().map(this::leased).toList(), received.missing()))));
    }

    private Leased leased(Delivery delivery) {
        String broker = shardCount() > 1 ? shards.brokerName(delivery.lease().shard()) : null;
        LeaseId lease = delivery.lease();
        Integer number = shards.topics().number(lease.topic(), lease.shard(), lease.queueId());
        return new Leased(
                LeaseText.of(delivery.lease()),
                delivery.untilMs(),
                delivery.attempt(),
                delivery.message(broker, number));
    }

    @Override
    public void settle(
            Caller caller,
            String text,
            int shard,
            Settlement settlement,
            PollingMember member,
            Callback<Settled> callback) {
        LeaseId lease = LeaseText.read(text, shard);
        shards.settle(
                caller,
                lease,
                settlement,
                member,
                callback.after(changed -> callback.onSuccess(
                        settlement instanceof Settlement.Extended extended
                                ? new Settled(
                                        changed.status(),
                                        LeaseText.of(lease.withPopTime(changed.popTimeMs())),
                                        changed.popTimeMs() + extended.invisibleMs())
                                : new Settled(changed.status(), "", 0))));
    }
}
