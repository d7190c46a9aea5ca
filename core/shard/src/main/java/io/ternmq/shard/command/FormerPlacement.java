package io.ternmq.shard.command;

import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.catalog.ShardCount;
import io.ternmq.shard.catalog.Topic;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Where a deleted topic had its partitions. A send names only the size of its route, so a namesake with the same total
 * gets the same shards while producers may still use the old route. Otherwise their keys would move without a fence.
 *
 * @param queues the active partitions by shard
 */
record FormerPlacement(List<Integer> queues, long deletedMs) {
    static final StateType<FormerPlacement> TYPE = StateType.of(StateKind.FORMER_PLACEMENT, FormerPlacement.class);

    /** Clients refresh their routes every 30 seconds by default. */
    private static final long VALID_MS = 10 * 60_000;

    /** Stores nothing for a topic that all shards share equally, because its total has no other placement. */
    static void remember(Decision decision, Topic deleted) {
        ShardCount shards = decision.state().shardCount();
        PartitionMap map = shards.mapOf(deleted);
        int queues = deleted.config().writeQueues();
        if (map != null && map.activeCount(queues) < shards.latest() * queues) {
            List<Integer> counts = IntStream.range(0, shards.latest())
                    .mapToObj(shard -> map.queueCount(shard, queues))
                    .toList();
            decision.put(TYPE.key(deleted.name()), new FormerPlacement(counts, decision.nowMs()));
        } else {
            forget(decision, deleted.name());
        }
    }

    static void forget(Decision decision, String topic) {
        if (decision.state().table().contains(TYPE.key(topic))) {
            decision.delete(TYPE.key(topic));
        }
    }

    /** Returns null unless a topic of this name and total was deleted recently. */
    static @Nullable PartitionMap find(Decision decision, String topic, int total) {
        FormerPlacement former = decision.state().table().get(TYPE.key(topic));
        if (former == null
                || decision.nowMs() - former.deletedMs > VALID_MS
                || former.queues.size() > decision.state().shardCount().latest()) {
            return null;
        }
        int[] shards = IntStream.range(0, Collections.max(former.queues))
                .flatMap(queue ->
                        IntStream.range(0, former.queues.size()).filter(shard -> queue < former.queues.get(shard)))
                .toArray();
        return shards.length == total ? PartitionMap.of(shards) : null;
    }
}
