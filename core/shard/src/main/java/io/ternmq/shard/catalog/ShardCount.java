package io.ternmq.shard.catalog;

import io.ternmq.protocol.legacy.ShardCounts;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The shards that topics may use, as the metadata shard has stored them. Both numbers are 0 in other shards, and on a
 * server that has only ever had one shard.
 *
 * @param first the first count that was stored
 * @param latest the count for new partitions
 */
public record ShardCount(int first, int latest) {
    public static final StateKey<ShardCount> KEY =
            StateType.of(StateKind.SHARD_COUNT, ShardCount.class).key();

    /** @param settings looks up a setting of the shard, where version 0.1 stores the counts */
    public static ShardCount of(StateTable table, Function<SettingKey, @Nullable String> settings) {
        ShardCount stored = table.get(KEY);
        if (stored != null) {
            return stored;
        }
        ShardCounts counts = ShardCounts.parse(settings.apply(ShardCounts.KEY));
        return new ShardCount(counts.first(), counts.latest());
    }

    /** Returns the topic's list. One that was created before any count was stored is in the first count's shards. */
    public @Nullable PartitionMap mapOf(Topic topic) {
        return topic.map() == null && first > 0 && Names.isShardedTopic(topic.name())
                ? PartitionMap.uniform(first, topic.queueCount())
                : topic.map();
    }
}
