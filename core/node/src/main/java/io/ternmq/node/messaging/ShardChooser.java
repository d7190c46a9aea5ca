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
    KeyRouting layout(String name) {
        Catalog catalog = router.metadata().catalog();
        Topic topic = catalog.topic(name);
        return topic == null ? null : KeyRouting.of(topic, catalog.partitionMap(topic, router.count()));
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

    ShardHandle byOrderingKey(KeyRouting layout, String key) {
        if (layout.isCompacted() && !layout.isUnified()) {
            return router.metadata();
        }
        PartitionMap map = layout.map();
        return shard(map.shard(Partitioner.partition(map, key, layout.writeQueues(), layout.isUnified())));
    }

    /** Returns the shard for a message id, which a retry by the client therefore reaches again. */
    ShardHandle byId(KeyRouting layout, String id) {
        return shard(
                layout.map().shardAt(Partitioner.hashedShard(id, layout.map().shardCount())));
    }

    ShardHandle byJobKey(KeyRouting layout, String key) {
        return shard(Partitioner.jobShard(layout.map(), key));
    }

    /** Returns the shard of a compacted topic's message without an ordering key. */
    ShardHandle byCompactedKey(KeyRouting layout, @Nullable String keysProperty) {
        String key = Partitioner.firstKey(keysProperty);
        return key != null && layout.spreadsCompactedKeys()
                ? byOrderingKey(layout, key)
                : shard(layout.map().shardAt(0));
    }

    /** Returns false if this node does not know the topic. */
    boolean isCompacted(String name) {
        Topic topic = isSharded(name) ? router.metadata().catalog().topic(name) : null;
        return topic != null && topic.isCompacted();
    }

    /** Returns the number of partitions that ordering keys are mapped to. */
    int routeSize(KeyRouting layout) {
        return layout.map().activeCount(layout.writeQueues());
    }

    /** Returns the topic's first shard, which a send means if it names a queue but no broker. */
    ShardHandle first(String topic) {
        return isSharded(topic)
                ? shard(router.partitionMap(topic).shards().min().orElseThrow())
                : router.metadata();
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

    /** Returns the first shard to try for a message with neither key nor id. Each partition gets equal turns. */
    ShardHandle inTurn(String topic) {
        PartitionMap map = spread(topic);
        if (map == null) {
            return router.metadata();
        }
        ShardHandle shard = next(topic, map);
        for (int tries = 1; tries < map.shardCount() && !isWritable(shard); tries++) {
            shard = next(topic, map);
        }
        // Consecutive partitions can share a shard, so those turns need not have reached all.
        return isWritable(shard)
                ? shard
                : after(shard, topic).stream().findFirst().orElse(shard);
    }

    private ShardHandle next(String topic, PartitionMap map) {
        int turn = map.shardCount() == 1 ? 0 : turns.counter(topic).getAndIncrement();
        return router.shard(Math.min(map.shard(Math.floorMod(turn, map.count())), router.count() - 1));
    }

    /** Returns the fallback shards to try after {@code first} has rejected a message that has neither key nor id. */
    List<ShardHandle> after(ShardHandle first, String topic) {
        PartitionMap map = spread(topic);
        int count = router.count();
        return IntStream.range(1, count)
                .mapToObj(i -> router.shard((first.number() + i) % count))
                .filter(shard -> map != null && map.hasShard(shard.number()))
                .filter(ShardChooser::isWritable)
                .toList();
    }

    /** Returns whether there is more than one shard to choose from. */
    boolean isSharded(String topic) {
        return router.count() > 1 && Names.isShardedTopic(topic);
    }

    /** Returns the partitions that take the topic's messages in turn; null if the metadata shard takes all. */
    private @Nullable PartitionMap spread(String name) {
        Catalog catalog = router.metadata().catalog();
        Topic topic = isSharded(name) ? catalog.topic(name) : null;
        return topic == null ? null : catalog.partitionMap(topic, router.count());
    }

    private static boolean isWritable(ShardHandle shard) {
        LocalShard local = shard.local();
        return local == null
                ? shard.state() == ShardHandle.State.REMOTE
                : local.broker().readOnlyReason() == null;
    }
}
