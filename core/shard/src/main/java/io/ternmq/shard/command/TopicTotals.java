package io.ternmq.shard.command;

import io.ternmq.protocol.legacy.PartitionFormula;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Creates and resizes topics whose partitions are counted over all shards. Metadata shard only. Thread-safe. */
public final class TopicTotals {
    private TopicTotals() {}

    /**
     * Creates a topic unless it exists. The result is the new topic; empty if one existed. The topic gets a list even
     * on a server with one shard, so that it keeps its count when a cluster takes the server over.
     *
     * @param config its queue counts are ignored
     */
    public static StateCommand<Optional<Topic>> create(
            TopicConfig config, int total, Outcome<Optional<Topic>> outcome) {
        return create(config, decision -> placed(decision, config, total), outcome);
    }

    /** Like {@link #create(TopicConfig, int, Outcome)}, with the {@linkplain PartitionFormula#text text} of a list. */
    public static StateCommand<Optional<Topic>> create(
            TopicConfig config, int total, String map, Outcome<Optional<Topic>> outcome) {
        return create(config, decision -> parsed(decision, map, total), outcome);
    }

    private static StateCommand<Optional<Topic>> create(
            TopicConfig config, Function<Decision, PartitionMap> map, Outcome<Optional<Topic>> outcome) {
        return StateCommand.write(
                outcome,
                decision -> decision.state().topics().get(config.name()) == null
                        ? Optional.of(create(decision, config, checked(() -> map.apply(decision))))
                        : Optional.empty());
    }

    private static Topic create(Decision decision, TopicConfig config, PartitionMap map) {
        requireSharded(config.name());
        return TopicChanges.put(decision, StateCommands.checked(decision, config.withQueues(map.queuesMax())), map);
    }

    private static PartitionMap placed(Decision decision, TopicConfig config, int total) {
        long[] loads = loads(decision);
        if (!config.isPrioritized()) {
            PartitionMap former = FormerPlacement.find(decision, config.name(), total);
            return former == null ? PartitionMap.placed(total, loads) : former;
        }
        // The partitions of a priority topic are its priorities, so each of its shards needs equally many.
        PartitionMap.checkTotal(total);
        int shards = loads.length;
        while (total % shards != 0) {
            shards--;
        }
        return PartitionMap.uniform(shards, total / shards);
    }

    private static PartitionMap parsed(Decision decision, String text, int total) {
        PartitionMap map = PartitionFormula.parseMap(text, total);
        int shardsMax = loads(decision).length;
        if (map.shardLimit() > shardsMax) {
            throw new IllegalArgumentException("partition map: " + text + " (expected: one for " + total
                    + " partitions in at most " + shardsMax + " shards)");
        }
        return map;
    }

    /** Adds active partitions to a topic, retired ones first. The result is the changed topic. */
    public static StateCommand<Topic> grow(String name, int total, Outcome<Topic> outcome) {
        return StateCommand.write(outcome, decision -> {
            requireSharded(name);
            Topic topic = decision.state().topics().get(name);
            if (topic == null) {
                throw RejectedException.unknownTopic(name);
            }
            requireMore(total, mapOf(decision, topic).activeCount(topic.config().writeQueues()));
            return resize(decision, topic, topic.config(), total);
        });
    }

    /**
     * Creates or updates a topic as part of another command.
     *
     * @param config its queue counts are ignored
     */
    public static Topic put(Decision decision, TopicConfig config, int total) {
        requireSharded(config.name());
        Topic topic = decision.state().topics().get(config.name());
        return topic == null
                ? create(decision, config, checked(() -> placed(decision, config, total)))
                : resize(decision, topic, StateCommands.checked(decision, config), total);
    }

    private static Topic resize(Decision decision, Topic topic, TopicConfig config, int total) {
        PartitionMap before = mapOf(decision, topic);
        if (total > before.count()) {
            PartitionMap map = grown(before, total, loads(decision));
            return TopicChanges.put(decision, config.withQueues(map.queuesMax()), map);
        }
        int queues = 1;
        while (before.activeCount(queues) < total) {
            queues++;
        }
        if (before.activeCount(queues) != total) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "partitions: " + total + " (expected: "
                            + (queues == 1 ? "at least " : before.activeCount(queues - 1) + " or ")
                            + before.activeCount(queues) + ", since a topic shrinks by one limit for all its shards)");
        }
        return TopicChanges.put(decision, config.withQueues(queues), before);
    }

    /**
     * Returns the list of a topic that grows to the total.
     *
     * @param loads see {@link PartitionMap#placed}
     * @throws RejectedException if it cannot
     */
    public static PartitionMap grown(PartitionMap map, int total, long[] loads) {
        requireMore(total, map.count());
        return checked(() -> map.grownTo(total, loads));
    }

    private static void requireMore(int total, int present) {
        if (total <= present) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL, "partitions: " + total + " (expected: more than the topic's " + present + ")");
        }
    }

    private static PartitionMap mapOf(Decision decision, Topic topic) {
        PartitionMap map = decision.state().shardCount().mapOf(topic);
        return map == null ? PartitionMap.uniform(1, topic.queueCount()) : map;
    }

    private static long[] loads(Decision decision) {
        return decision.state().topics().loads(decision.state().shardCount());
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
}
