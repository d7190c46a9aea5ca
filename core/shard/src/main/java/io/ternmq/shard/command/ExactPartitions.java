package io.ternmq.shard.command;

import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.partition.PartitionTotals;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.PartitionMaps;
import io.ternmq.shard.catalog.ShardCounts;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Creates and grows topics whose partitions are counted over all shards, as Kafka's clients count them. Metadata shard
 * only. Thread-safe.
 */
public final class ExactPartitions {
    private ExactPartitions() {}

    /**
     * Creates a topic unless it exists. The result is the new topic; empty if one existed. The topic gets a map of its
     * own even on a server with one shard, so that it keeps its partitions when a cluster takes the server over.
     *
     * @param config its queue counts are ignored
     */
    public static Command create(TopicConfig config, int total, Outcome<Optional<Topic>> outcome) {
        return create(config, total, shardsMax -> PartitionTotals.create(total, shardsMax), outcome);
    }

    /** Like {@link #create(TopicConfig, int, Outcome)}, with a map in its stored form. */
    public static Command create(TopicConfig config, int total, String map, Outcome<Optional<Topic>> outcome) {
        return create(config, total, shardsMax -> PartitionTotals.parse(map, total, shardsMax), outcome);
    }

    private static Command create(
            TopicConfig config, int total, IntFunction<PartitionMap> mapForShards, Outcome<Optional<Topic>> outcome) {
        return StateCommand.write(outcome, decision -> {
            if (decision.state().topics().get(config.name()) != null) {
                return Optional.empty();
            }
            requireSharded(config.name());
            PartitionMap map = checked(() -> mapForShards.apply(shardsMax(decision)));
            if (map.shardCount() != shardCounts(decision).latest()
                    || !map.earlier().isEmpty()) {
                SettingKey key = PartitionMaps.key(decision.state().topics().createdQueueCount());
                StateCommands.putSetting(decision, key, map.toString());
            }
            return Optional.of(StateCommands.putTopic(decision, withQueues(config, total / map.shardCount())));
        });
    }

    /** Adds partitions to a topic. The result is the changed topic. */
    public static Command grow(String name, int total, Outcome<Topic> outcome) {
        return StateCommand.write(outcome, decision -> {
            requireSharded(name);
            Topic topic = decision.state().topics().get(name);
            if (topic == null) {
                throw RejectedException.unknownTopic(name);
            }
            PartitionMap before =
                    Objects.requireNonNullElse(PartitionMapChanges.storedMap(decision, topic), PartitionMap.over(1));
            PartitionMap map =
                    checked(() -> PartitionTotals.grow(before, topic.queueCount(), total, shardsMax(decision)));
            TopicConfig config = withQueues(topic.config(), total / map.shardCount());
            StateCommands.requireMemory(decision, config);
            decision.requireSpace(Decision.RECORDS_BYTES);
            FenceChanges.requireUpgraded(decision, topic);
            StateCommands.putSetting(decision, PartitionMaps.key(topic), map.toString());
            FenceChanges.beginEpoch(decision, topic);
            decision.state().topics().decidePut(config).ifPresent(decision::append);
            return Objects.requireNonNull(decision.state().topics().get(name));
        });
    }

    private static ShardCounts shardCounts(Decision decision) {
        return ShardCounts.parse(decision.state().settings().get(ShardCounts.KEY));
    }

    private static int shardsMax(Decision decision) {
        return Math.max(1, shardCounts(decision).latest());
    }

    private static void requireSharded(String name) {
        if (!Names.isShardedTopic(name) || Names.isInternalTopic(name)) {
            throw new RejectedException(ErrorCode.ILLEGAL, "topic: " + name + " (expected: an application's topic)");
        }
    }

    private static PartitionMap checked(Supplier<PartitionMap> rule) {
        try {
            return rule.get();
        } catch (IllegalArgumentException invalid) {
            throw new RejectedException(ErrorCode.ILLEGAL, String.valueOf(invalid.getMessage()));
        }
    }

    private static TopicConfig withQueues(TopicConfig config, int queues) {
        return new TopicConfig(
                config.name(), queues, queues, config.permission(), config.ordered(), config.attributes());
    }
}
