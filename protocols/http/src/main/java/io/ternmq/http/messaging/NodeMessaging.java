package io.ternmq.http.messaging;

import io.ternmq.node.Caller;
import io.ternmq.node.SiteGate;
import io.ternmq.node.messaging.Delivery;
import io.ternmq.node.messaging.LeaseId;
import io.ternmq.node.messaging.LeasedRange;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.node.messaging.PollingMember;
import io.ternmq.node.messaging.Profile;
import io.ternmq.node.messaging.Receive;
import io.ternmq.node.messaging.Send;
import io.ternmq.node.messaging.Sent;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.receive.Settlement;
import io.ternmq.protocol.request.Callback;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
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
        long nowMs = shards.node().timeMs();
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
                                        nowMs + extended.invisibleMs())
                                : new Settled(changed.status(), "", 0))));
    }

    @Override
    public void acknowledgeTogether(Caller caller, List<String> leases, int shard, Consumer<BitSet> callback) {
        // For each receive from a partition, the index of each offset.
        Map<LeaseId, SortedMap<Long, Integer>> receives = new HashMap<>();
        for (int i = 0; i < leases.size(); i++) {
            LeaseId id = LeaseText.find(leases.get(i), shard);
            if (id != null && id.shard() >= 0 && id.shard() < shardCount()) {
                var receive = new LeaseId(id.shard(), id.group(), id.topic(), id.queueId(), 0, id.popTimeMs());
                receives.computeIfAbsent(receive, _ -> new TreeMap<>()).put(id.offset(), i);
            }
        }
        receives.values().removeIf(indexes -> indexes.size() == 1);
        BitSet acknowledged = new BitSet();
        int[] openCount = {receives.size() + 1};
        Runnable onEnd = () -> {
            if (--openCount[0] == 0) {
                callback.accept(acknowledged);
            }
        };
        receives.forEach((receive, indexes) -> shards.settle(
                caller,
                receive,
                ranges(indexes.keySet()),
                Settlement.ACKNOWLEDGED,
                Callback.of(
                        changed -> {
                            if (changed.status() == LeaseStatus.DONE) {
                                indexes.values().forEach(acknowledged::set);
                            }
                            onEnd.run();
                        },
                        _ -> onEnd.run())));
        onEnd.run();
    }

    private static List<LeasedRange> ranges(Set<Long> ascending) {
        List<LeasedRange> ranges = new ArrayList<>();
        for (long offset : ascending) {
            boolean follows = !ranges.isEmpty()
                    && ranges.getLast().first() + ranges.getLast().count() == offset;
            LeasedRange before = follows ? ranges.removeLast() : new LeasedRange(offset, 0);
            ranges.add(new LeasedRange(before.first(), before.count() + 1));
        }
        return ranges;
    }
}
