package io.ternmq.node.messaging;

import io.ternmq.broker.send.RoundRobin;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRouter;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Partitioner;
import io.ternmq.shard.catalog.Topic;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Chooses the shard of a message. Thread-safe. */
final class ShardChooser {
    private final ShardRouter router;

    private final RoundRobin turns = new RoundRobin();

    ShardChooser(ShardRouter router) {
        this.router = router;
    }

    ShardHandle named(String broker) {
        ShardHandle named = router.byBrokerName(broker);
        if (named == null) {
            String known = router.shards().stream().map(ShardHandle::brokerName).collect(Collectors.joining(", "));
            throw new RejectedException(ErrorCode.ILLEGAL, "broker: " + broker + " (expected: one of " + known + ")");
        }
        return named;
    }

    /** Returns null if this node does not know the topic. */
    @Nullable
    TopicLayout layout(String name) {
        Catalog catalog = router.metadata().catalog();
        Topic topic = catalog.topic(name);
        return topic == null ? null : TopicLayout.of(catalog, topic);
    }

    /** Returns the shard that a send names, which must hold partitions of the topic. */
    ShardHandle named(String broker, String topic) {
        ShardHandle named = named(broker);
        if (!router.partitionMap(topic).hasShard(named.number())) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL, "broker: " + broker + " (expected: one with partitions of '" + topic + "')");
        }
        return named;
    }

    ShardHandle byOrderingKey(TopicLayout layout, String key) {
        if (layout.isCompacted() && !layout.isUnified()) {
            return router.metadata();
        }
        PartitionMap map = partitions(layout);
        return shard(map.shard(Partitioner.partition(map, key, layout.writeQueues(), layout.isUnified())));
    }

    /** Returns the shard for a message id, which a retry by the client therefore reaches again. */
    ShardHandle byId(TopicLayout layout, String id) {
        return shard(Partitioner.hashedShard(id, partitions(layout).shardCount()));
    }

    /** Returns the shard of a compacted topic's message without an ordering key. */
    ShardHandle byCompactedKey(TopicLayout layout, @Nullable String keysProperty) {
        String key = Partitioner.firstKey(keysProperty);
        return key != null && layout.spreadsCompactedKeys() ? byOrderingKey(layout, key) : router.metadata();
    }

    /** Returns false if this node does not know the topic. */
    boolean isCompacted(String name) {
        Topic topic = isSharded(name) ? router.metadata().catalog().topic(name) : null;
        return topic != null && topic.isCompacted();
    }

    /** Returns the number of partitions that ordering keys are mapped to. */
    int routeSize(TopicLayout layout) {
        return partitions(layout).shardCount() * layout.writeQueues();
    }

    private PartitionMap partitions(TopicLayout layout) {
        PartitionMap map = layout.partitions();
        return map == null ? PartitionMap.over(router.count()) : map;
    }

    private ShardHandle shard(int number) {
        if (number >= router.count()) {
            throw new RejectedException(
                    ErrorCode.FAILED,
                    "the message belongs in shard " + number + ", but this server has only " + router.count()
                            + " shards; restore the missing ones, or delete the topic and create it again");
        }
        return router.shard(number);
    }

    /** Returns the first shard to try for a message with neither key nor id. Allocates nothing. */
    ShardHandle inTurn(String topic) {
        int count = spread(topic);
        if (count == 1) {
            return router.metadata();
        }
        AtomicInteger turn = turns.counter(topic);
        ShardHandle shard = router.shard(Math.floorMod(turn.getAndIncrement(), count));
        for (int tries = 1; tries < count && !isWritable(shard); tries++) {
            shard = router.shard(Math.floorMod(turn.getAndIncrement(), count));
        }
        return shard;
    }

    /** Returns the fallback shards to try after {@code first} has rejected a message that has neither key nor id. */
    List<ShardHandle> after(ShardHandle first, String topic) {
        int count = spread(topic);
        return IntStream.range(1, count)
                .mapToObj(i -> router.shard((first.number() + i) % count))
                .filter(ShardChooser::isWritable)
                .toList();
    }

    /** Returns whether there is more than one shard to choose from. */
    boolean isSharded(String topic) {
        return router.count() > 1 && Names.isShardedTopic(topic);
    }

    /** Returns the number of shards that take the topic's messages in turn. */
    private int spread(String name) {
        Topic topic = isSharded(name) ? router.metadata().catalog().topic(name) : null;
        return topic == null || topic.isCompacted()
                ? 1
                : Math.min(router.partitionMap(name).shardCount(), router.count());
    }

    private static boolean isWritable(ShardHandle shard) {
        LocalShard local = shard.local();
        return local == null
                ? shard.state() == ShardHandle.State.REMOTE
                : local.broker().readOnlyReason() == null;
    }
}
