package io.ternmq.broker.admin;

import io.ternmq.admin.DefinitionAdmin.GroupDefinition;
import io.ternmq.admin.DefinitionAdmin.TopicDefinition;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.common.DefinitionRules;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.receive.RetryPolicy;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Attributes;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.GroupRates;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.catalog.TopicTemplate;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.state.HeapBytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The topics and groups of an export or import. Admin threads only. */
public final class ShardDefinitions implements DefinitionRules.Storage {

    private final ShardAccess shard;
    private final Topics allTopics;
    private final Groups allGroups;

    ShardDefinitions(ShardAccess shard, Topics allTopics, Groups allGroups) {
        this.shard = shard;
        this.allTopics = allTopics;
        this.allGroups = allGroups;
    }

    @Override
    public List<TopicDefinition> topics() {
        return allTopics.ofApplications().stream()
                .map(topic -> new TopicDefinition(
                        topic.name(), topic.readQueues(), topic.permission(), topic.attributes(), total(topic)))
                .toList();
    }

    /** Returns null if the topic has no stored total, or if there is one shard with that count. */
    private @Nullable Integer total(TopicConfig config) {
        Topic topic = shard.catalog().topic(config.name());
        PartitionMap map = topic == null || Names.isInternalTopic(topic.name())
                ? null
                : shard.catalog().storedPartitionMap(topic);
        if (map == null || config.isPrioritized()) {
            return null;
        }
        int total = map.activeCount(config.readQueues());
        return shard.catalog().shardCount() == 1 && total == config.readQueues() ? null : total;
    }

    @Override
    public List<GroupDefinition> groups() {
        return allGroups.configs().stream().map(this::definition).toList();
    }

    private GroupDefinition definition(GroupConfig group) {
        RetryPolicy policy = group.retryPolicy();
        return DefinitionRules.definition(
                Groups.current(group, shard.timeMs()),
                policy.equals(RetryPolicy.CLASSIC) ? null : RetryPolicy.retryDelaysMs(policy));
    }

    @Override
    public TopicAdmin.Purpose purpose(String topic) {
        return Topics.purpose(topic);
    }

    @Override
    public void check(List<TopicDefinition> topics, List<GroupDefinition> groups) {
        for (TopicDefinition topic : topics) {
            Topic existing = shard.catalog().topic(topic.name());
            Map<String, String> current =
                    existing == null ? Map.of() : existing.config().attributes();
            check("topic " + topic.name(), () -> Attributes.problem(config(topic, existing), current));
        }
        for (GroupDefinition group : groups) {
            GroupConfig existing = shard.catalog().group(group.name());
            check("group " + group.name(), () -> {
                GroupConfig config = config(group, existing);
                var _ = GroupRates.of(config);
                return Attributes.problem(
                        config,
                        existing == null ? Map.of() : existing.attributes(),
                        shard.catalog().featureLevel());
            });
        }
    }

    private static void check(String subject, Supplier<@Nullable String> findProblem) {
        String problem;
        try {
            problem = findProblem.get();
        } catch (IllegalArgumentException invalid) {
            problem = invalid.getMessage();
        }
        if (problem != null) {
            throw AdminErrors.illegal(subject + ": " + problem);
        }
    }

    /** Counts no names or attributes, so it rejects only what cannot fit. */
    @Override
    public void checkCapacity(int topics, int partitions, int groups) {
        int queues = Math.ceilDiv(partitions, Math.max(1, shard.catalog().shardCount()));
        GroupConfig group = GroupConfig.of("g");
        long bytes = topics * HeapBytes.ofTopic(TopicConfig.of("t", 1), queues / Math.max(1, topics))
                + groups
                        * (HeapBytes.of(group)
                                + HeapBytes.ofTopic(TopicTemplate.retryTopic(group), group.retryQueues()));
        boolean _ = shard.execute(outcome -> StateCommand.read(outcome, decision -> {
            decision.requireMemory(MemoryUse.METADATA, bytes);
            String problem = decision.memory().partitionsProblem(queues);
            if (problem != null) {
                throw new RejectedException(ErrorCode.BUSY, problem);
            }
            return true;
        }));
    }

    /** Merges and stores everything in one command. */
    @Override
    public void put(List<TopicDefinition> topics, List<GroupDefinition> groups) {
        if (!topics.isEmpty() || !groups.isEmpty()) {
            shard.change(decision -> put(decision, topics, groups));
        }
    }

    private static void put(Decision decision, List<TopicDefinition> topics, List<GroupDefinition> groups) {
        List<TopicConfig> topicConfigs;
        List<GroupConfig> groupConfigs;
        try {
            topicConfigs = topics.stream()
                    .map(topic -> config(topic, decision.state().topics().get(topic.name())))
                    .toList();
            groupConfigs = groups.stream()
                    .map(group -> config(group, decision.state().groups().get(group.name())))
                    .toList();
            groupConfigs.forEach(GroupRates::of);
        } catch (IllegalArgumentException invalid) {
            throw AdminErrors.illegal(String.valueOf(invalid.getMessage()));
        }
        Map<String, Integer> totals = new HashMap<>();
        topics.forEach(topic -> totals.computeIfAbsent(topic.name(), name -> topic.totalPartitions()));
        StateCommands.putAll(decision, topicConfigs, totals, groupConfigs);
    }

    private static TopicConfig config(TopicDefinition topic, @Nullable Topic existing) {
        return Topics.config(
                DefinitionRules.merged(topic, existing == null ? null : Topics.settings(existing.config())));
    }

    private static GroupConfig config(GroupDefinition group, @Nullable GroupConfig existing) {
        GroupConfig base = existing == null ? GroupConfig.of(group.name()) : existing;
        return Groups.config(DefinitionRules.merged(group, Groups.settings(base)));
    }
}
