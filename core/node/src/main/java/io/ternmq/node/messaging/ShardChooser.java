package io.ternmq.node.messaging;

import io.ternmq.broker.send.RoundRobin;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRouter;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Partitioner;
import io.ternmq.shard.catalog.Topic;
import java.util.ArrayList;
import java.util.Comparator;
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

    ShardHandle byOrderingKey(TopicLayout layout, String key) {
        if (!layout.isUnified()) {
            return byId(layout, key);
        }
        List<ShardHandle> shards = new ArrayList<>(router.shards());
        shards.sort(Comparator.comparing(ShardHandle::brokerName));
        return shards.get(Partitioner.unifiedShard(key, shards.size(), layout.writeQueues()));
    }

    /**
     * Returns the shard for a message id or key. All messages of a compacted topic go to the metadata shard, so that
     * each key has only one latest message.
     */
    ShardHandle byId(TopicLayout layout, String id) {
        return layout.isCompacted() ? router.metadata() : router.shard(Partitioner.hashedShard(id, router.count()));
    }

    /** Returns the first shard to try for a message with neither key nor id. Allocates nothing. */
    ShardHandle inTurn(String topic) {
        if (!isSpread(topic)) {
            return router.metadata();
        }
        AtomicInteger turn = turns.counter(topic);
        ShardHandle shard = router.shard(Math.floorMod(turn.getAndIncrement(), router.count()));
        for (int tries = 1; tries < router.count() && !isWritable(shard); tries++) {
            shard = router.shard(Math.floorMod(turn.getAndIncrement(), router.count()));
        }
        return shard;
    }

    /** Returns the fallback shards to try after {@code first} has rejected a message that has neither key nor id. */
    List<ShardHandle> after(ShardHandle first, String topic) {
        return IntStream.range(1, isSpread(topic) ? router.count() : 1)
                .mapToObj(i -> router.shard((first.number() + i) % router.count()))
                .filter(ShardChooser::isWritable)
                .toList();
    }

    /** Returns whether there is more than one shard to choose from. */
    boolean isSharded(String topic) {
        return router.count() > 1 && Names.isShardedTopic(topic);
    }

    private boolean isSpread(String name) {
        Topic topic = isSharded(name) ? router.metadata().catalog().topic(name) : null;
        return topic != null && !topic.isCompacted();
    }

    private static boolean isWritable(ShardHandle shard) {
        LocalShard local = shard.local();
        return local == null
                ? shard.state() == ShardHandle.State.REMOTE
                : local.broker().readOnlyReason() == null;
    }
}
