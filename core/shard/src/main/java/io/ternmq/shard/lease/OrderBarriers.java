package io.ternmq.shard.lease;

import io.ternmq.log.index.Holes;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.partition.Fences;
import io.ternmq.protocol.partition.Unfinished;
import io.ternmq.protocol.window.FairKeys;
import io.ternmq.protocol.window.GateKeys;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.GroupDeleted;
import io.ternmq.shard.record.OffsetsDeleted;
import io.ternmq.shard.record.TopicDeleted;
import io.ternmq.shard.state.PendingProgress;
import io.ternmq.shard.state.ShardState;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The {@link OrderBarrier} of each group that consumes a topic with {@link Fences} in order. A barrier outlives idle
 * lease state, so that an occasional poll need not wait for the other shards again. Shard thread only.
 */
final class OrderBarriers {

    private record Key(String group, String topic) {}

    private final Leases leases;
    private final QueueIndex queues;
    private final PendingProgress progress;
    private final Map<Key, OrderBarrier> barriers = new HashMap<>();
    private volatile PeerProgress peers = PeerProgress.NONE;

    OrderBarriers(Leases leases, QueueIndex queues, PendingProgress progress) {
        this.leases = leases;
        this.queues = queues;
        this.progress = progress;
    }

    /** Thread-safe. */
    void setPeers(PeerProgress newPeers) {
        peers = newPeers;
    }

    /** Returns the barrier for an ordered request, up to date; null if no message has to wait. */
    @Nullable
    OrderBarrier closed(TopicLeases topicLeases, Decision decision) {
        Topic topic = decision.state().topics().get(topicLeases.name());
        if (topic == null || topic.fences().epoch() == 0) {
            return null;
        }
        String group = topicLeases.group();
        OrderBarrier barrier = barriers.computeIfAbsent(
                new Key(group, topic.name()), key -> new OrderBarrier(leases, key.group, key.topic));
        barrier.refresh(topic.fences(), fence -> unfinished(group, topic, fence), peers, decision.nowMs());
        topicLeases.setBarrier(barrier.isOpen() ? null : barrier);
        return barrier.isOpen() ? null : barrier;
    }

    /** Responds to another shard's {@link PeerProgress}. */
    List<Unfinished> report(String group, String topicName, List<Integer> epochs, ShardState state) {
        Topic topic = state.topics().get(topicName);
        if (topic == null) {
            return Collections.nCopies(epochs.size(), Unfinished.NONE);
        }
        // The response follows this batch's commit. If a failover could lose an acknowledgement that it reports, that
        // message would be redelivered after its successors.
        progress.requestFlush();
        Fences fences = topic.fences();
        return epochs.stream()
                .map(epoch -> {
                    Fences.Fence fence = fences.since(epoch);
                    return fence == null ? Unfinished.ANY_KEY : unfinished(group, topic, fence);
                })
                .toList();
    }

    private Unfinished unfinished(String group, Topic topic, Fences.Fence fence) {
        TopicLeases leased = leases.topic(group, topic.name());
        Set<Long> keys = new HashSet<>();
        for (int queueId = 0; queueId < topic.queueCount(); queueId++) {
            int queueNo = topic.queueNo(queueId);
            long end = Math.min(fence.end(queueId), queues.highWatermark(queueNo));
            QueueLeases queue = leased == null ? null : leased.queue(queueId);
            long committed = queue == null ? progress.get(group, topic.name(), queueId) : queue.floorOffset();
            long next = Math.max(committed, queues.minOffset(queueNo));
            if (next >= end || Holes.skip(queues, queueNo, next) >= end) {
                continue;
            }
            if (queue == null
                    || queue.nextOffset() < end
                    || !queue.window().isOrdered()
                    || keys.size() > Unfinished.KEYS_MAX) {
                return Unfinished.ANY_KEY;
            }
            queue.window().firsts().stream()
                    .filter(first -> first.offset() < end)
                    .forEach(first -> first.listKeys(keys));
            FairKeys fair = queue.topic().fairKeys();
            String header = fair == null ? "" : fair.policy().header();
            queue.parked().all().stream()
                    .filter(key -> key.fromOffset() < end)
                    .forEach(key -> GateKeys.listParked(key, queue.parked().header(), header, keys));
        }
        return Unfinished.of(keys);
    }

    /** Called when a queue's lease state is created or dropped, which includes every offset reset. */
    void onOffset(QueueLeases queue) {
        OrderBarrier barrier = barriers.isEmpty()
                ? null
                : barriers.get(new Key(queue.topic().group(), queue.topic().name()));
        if (barrier != null) {
            barrier.onOffset(queue.queueId(), queue.floorOffset());
        }
    }

    void applied(ControlRecord record) {
        if (record instanceof TopicDeleted deleted) {
            barriers.keySet().removeIf(key -> key.topic.equals(deleted.topic()));
        } else if (record instanceof GroupDeleted deleted) {
            barriers.keySet().removeIf(key -> key.group.equals(deleted.group()));
        } else if (record instanceof OffsetsDeleted deleted) {
            barriers.keySet()
                    .removeIf(key -> key.group.equals(deleted.group())
                            && (deleted.topic().isEmpty() || key.topic.equals(deleted.topic())));
        }
    }
}
