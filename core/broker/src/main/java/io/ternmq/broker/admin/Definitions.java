package io.ternmq.broker.admin;

import io.ternmq.admin.DefinitionAdmin.GroupDefinition;
import io.ternmq.admin.DefinitionAdmin.TopicDefinition;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.RetryPolicy;
import io.ternmq.shard.catalog.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Exports and imports all topics and groups as one document. Admin threads only. */
public final class Definitions {

    private final Topics allTopics;
    private final Groups allGroups;

    Definitions(Topics allTopics, Groups allGroups) {
        this.allTopics = allTopics;
        this.allGroups = allGroups;
    }

    public List<TopicDefinition> topics() {
        return allTopics.ofApplications().stream()
                .map(topic ->
                        new TopicDefinition(topic.name(), topic.readQueues(), topic.permission(), topic.attributes()))
                .toList();
    }

    public List<GroupDefinition> groups() {
        return allGroups.configs().stream().map(Definitions::definition).toList();
    }

    private static GroupDefinition definition(GroupConfig group) {
        List<Long> delaysMs = group.retryPolicy().equals(RetryPolicy.CLASSIC)
                ? null
                : IntStream.range(0, Math.max(1, Math.min(group.retryMax(), RetryPolicy.Custom.COUNT_MAX - 2)))
                        .mapToObj(group.retryPolicy()::delayMs)
                        .toList();
        return new GroupDefinition(
                group.name(),
                group.consumeEnabled(),
                group.broadcastEnabled(),
                group.ordered(),
                group.retryMax(),
                delaysMs,
                group.attributes());
    }

    /** Creates or updates topics and groups. Validates all of them before changing anything. */
    public void put(List<TopicDefinition> topics, List<GroupDefinition> groups) {
        Map<String, Map<String, String>> existing =
                allTopics.configs().stream().collect(Collectors.toMap(TopicConfig::name, TopicConfig::attributes));
        List<TopicConfig> topicConfigs =
                topics.stream().map(topic -> config(topic, existing)).toList();
        List<GroupConfig> groupConfigs =
                groups.stream().map(Definitions::config).toList();
        topicConfigs.forEach(allTopics::put);
        groupConfigs.forEach(allGroups::put);
    }

    /** Throws if the name is null, which is possible because any field of a parsed document may be missing. */
    private static void requireName(String list, @Nullable String name) {
        if (name == null) {
            throw AdminErrors.illegal("name: missing (expected: a name for each of the " + list + ")");
        }
    }

    private static TopicConfig config(TopicDefinition topic, Map<String, Map<String, String>> existing) {
        requireName("topics", topic.name());
        if (Topics.purpose(topic.name()) != TopicAdmin.Purpose.NORMAL) {
            throw AdminErrors.illegal("topic: " + topic.name() + " (expected: an application topic)");
        }
        int partitions = Objects.requireNonNullElse(topic.partitions(), Topics.PARTITIONS_DEFAULT);
        TopicConfig defaults = TopicConfig.of(topic.name(), partitions);
        return new TopicConfig(
                topic.name(),
                partitions,
                partitions,
                Objects.requireNonNullElse(topic.permission(), defaults.permission()),
                false,
                TopicRetention.keptOnImport(
                        existing.getOrDefault(topic.name(), Map.of()),
                        Objects.requireNonNullElse(topic.attributes(), Map.<String, String>of())));
    }

    private static GroupConfig config(GroupDefinition group) {
        requireName("groups", group.name());
        GroupConfig defaults = GroupConfig.of(group.name());
        return new GroupConfig(
                group.name(),
                Objects.requireNonNullElse(group.consumeEnabled(), defaults.consumeEnabled()),
                Objects.requireNonNullElse(group.broadcastEnabled(), defaults.broadcastEnabled()),
                Objects.requireNonNullElse(group.ordered(), defaults.ordered()),
                defaults.retryQueues(),
                Objects.requireNonNullElse(group.retriesMax(), defaults.retryMax()),
                defaults.notifyMembers(),
                Objects.requireNonNullElse(group.attributes(), Map.<String, String>of()),
                group.retryDelaysMs() == null
                        ? defaults.retryPolicy()
                        : RetryPolicy.Custom.ofRetries(group.retryDelaysMs()));
    }
}
