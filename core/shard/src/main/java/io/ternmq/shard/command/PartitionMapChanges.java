package io.ternmq.shard.command;

import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.AddedShard;
import io.ternmq.shard.catalog.PartitionMaps;
import io.ternmq.shard.catalog.Partitioner;
import io.ternmq.shard.catalog.ShardCounts;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.state.Settings;
import org.jspecify.annotations.Nullable;

/**
 * Decides the records that change {@link PartitionMaps}. They are ordinary settings, so that nodes of an older version
 * replicate them.
 */
public final class PartitionMapChanges {
    private PartitionMapChanges() {}

    /**
     * Stores the shard count of the topics that are created from now on. The first count that is stored is also that of
     * the existing topics; a later one changes no map. Metadata shard only.
     */
    public static void setShardCount(Decision decision, int shardCount) {
        Settings settings = decision.state().settings();
        ShardCounts counts = ShardCounts.parse(settings.get(ShardCounts.KEY));
        if (counts.latest() != shardCount) {
            int nextQueueNo = decision.state().topics().createdQueueCount();
            decision.requireSpace(Decision.RECORDS_BYTES);
            settings.decidePut(
                            ShardCounts.KEY,
                            counts.with(nextQueueNo, shardCount).toString())
                    .ifPresent(decision::append);
            if (counts.latest() == 0 && shardCount > 1) {
                FenceChanges.beforeSpread(decision);
            }
            if (counts.latest() == 0) {
                settings.decidePut(Partitioner.FIRST_SPREAD_QUEUE, Integer.toString(nextQueueNo))
                        .ifPresent(decision::append);
            }
        }
    }

    /** Stores the decision to add a shard, after the count that keeps existing topics off it. Metadata shard only. */
    public static void beginAddition(Decision decision, AddedShard added) {
        Settings settings = decision.state().settings();
        int stored = ShardCounts.parse(settings.get(ShardCounts.KEY)).latest();
        if (stored > added.number()) {
            return;
        }
        if (stored > 0 && stored < added.number()) {
            throw new RejectedException(
                    ErrorCode.BUSY, "shard " + stored + " is still being added; try again once it has a leader");
        }
        setShardCount(decision, added.number());
        decision.requireSpace(Decision.RECORDS_BYTES);
        settings.decidePut(AddedShard.KEY, added.toString()).ifPresent(decision::append);
    }

    /**
     * Extends a topic that gains queues to the shards that it lacks, and returns whether it did. Its keys move anyway at
     * that moment.
     */
    static boolean beforeChange(Decision decision, Topic topic, TopicConfig config) {
        if (config.queueCount() <= topic.queueCount() || !Names.isShardedTopic(topic.name())) {
            return false;
        }
        int shardCount = ShardCounts.parse(decision.state().settings().get(ShardCounts.KEY))
                .latest();
        PartitionMap map = storedMap(decision, topic);
        if (map == null || map.shardCount() >= shardCount) {
            return false;
        }
        String extended = map.extendedTo(shardCount, topic.queueCount()).toString();
        StateCommands.putSetting(decision, PartitionMaps.key(topic), extended);
        return true;
    }

    /** Returns null if the server has only ever had one shard, and the topic has no map of its own. */
    static @Nullable PartitionMap storedMap(Decision decision, Topic topic) {
        Settings settings = decision.state().settings();
        String own = settings.get(PartitionMaps.key(topic));
        return own == null
                ? ShardCounts.parse(settings.get(ShardCounts.KEY)).initialMap(topic)
                : PartitionMap.parse(own);
    }

    /** Deletes the map and the fences of a topic that is being deleted, if it has any. */
    static void beforeDeletion(Decision decision, String name) {
        Topic topic = decision.state().topics().get(name);
        if (topic != null) {
            decision.state().settings().decideDelete(PartitionMaps.key(topic)).ifPresent(decision::append);
            FenceChanges.delete(decision, topic);
        }
    }
}
