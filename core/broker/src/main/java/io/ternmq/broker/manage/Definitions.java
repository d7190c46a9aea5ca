package io.ternmq.broker.manage;

import io.ternmq.broker.catalog.GroupConfig;
import io.ternmq.broker.catalog.RetryPolicy;
import io.ternmq.broker.catalog.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** All topics and groups as one document. Management threads only. */
public final class Definitions {
    /** The form of the document. */
    static final int VERSION = 1;

    private final Topics allTopics;
    private final Groups allGroups;

    Definitions(Topics allTopics, Groups allGroups) {
        this.allTopics = allTopics;
        this.allGroups = allGroups;
    }

    /** @return whether applications have neither a topic nor a group yet */
    public boolean isEmpty() {
        Page.Request one = Page.Request.first(1);
        return allGroups.list("", one).items().isEmpty()
                && allTopics.list(new Topics.Selection("", false), one).items().isEmpty();
    }

    /**
     * Topics and groups of applications.
     *
     * @param version of this form; 1
     * @param topics by name
     * @param groups by name
     */
    public record Document(
            @Nullable Integer version,
            @Nullable List<TopicDefinition> topics,
            @Nullable List<GroupDefinition> groups) {}

    /**
     * A topic.
     *
     * @param name its name
     * @param partitions how many it has; 8 when it is not given
     * @param permission the sum of 4 to read and 2 to write; both when it is not given
     * @param attributes its settings by name
     */
    public record TopicDefinition(
            String name,
            @Nullable Integer partitions,
            @Nullable Integer permission,
            @Nullable Map<String, String> attributes) {}

    /**
     * A group; what is not given has its default.
     *
     * @param name its name
     * @param consumeEnabled whether its members get messages at all
     * @param broadcastEnabled whether each of its members may get all messages
     * @param ordered whether it is declared to consume in order
     * @param retriesMax how often a failed message is given again
     * @param retryDelaysMs how long it waits before each retry, in milliseconds; null for the classic levels
     * @param attributes its settings by name
     */
    public record GroupDefinition(
            String name,
            @Nullable Boolean consumeEnabled,
            @Nullable Boolean broadcastEnabled,
            @Nullable Boolean ordered,
            @Nullable Integer retriesMax,
            @Nullable List<Long> retryDelaysMs,
            @Nullable Map<String, String> attributes) {}

    /**
     * What a document has changed.
     *
     * @param topics how many it has
     * @param groups how many it has
     */
    public record Imported(int topics, int groups) {}

    /** @return everything that applications have */
    public Document export() {
        List<TopicDefinition> topics = allTopics.ofApplications().stream()
                .map(topic ->
                        new TopicDefinition(topic.name(), topic.readQueues(), topic.permission(), topic.attributes()))
                .toList();
        List<GroupDefinition> groups =
                allGroups.configs().stream().map(Definitions::definition).toList();
        return new Document(VERSION, topics, groups);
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

    /** Makes or changes what the document has; everything is checked before anything is changed. @return how much that was */
    public Imported read(Document document) {
        if (Objects.requireNonNullElse(document.version, VERSION) != VERSION) {
            throw Refuse.illegal("version: " + document.version + " (expected: " + VERSION + ")");
        }
        List<TopicConfig> topics = Objects.requireNonNullElse(document.topics, List.<TopicDefinition>of()).stream()
                .map(Definitions::config)
                .toList();
        List<GroupConfig> groups = Objects.requireNonNullElse(document.groups, List.<GroupDefinition>of()).stream()
                .map(Definitions::config)
                .toList();
        topics.forEach(allTopics::put);
        groups.forEach(allGroups::put);
        return new Imported(topics.size(), groups.size());
    }

    /** A parsed document may lack any member. */
    private static void requireName(String list, @Nullable String name) {
        if (name == null) {
            throw Refuse.illegal("name: missing (expected: a name for each of the " + list + ")");
        }
    }

    private static TopicConfig config(TopicDefinition topic) {
        requireName("topics", topic.name);
        if (Topics.Purpose.of(topic.name) != Topics.Purpose.NORMAL) {
            throw Refuse.illegal("topic: " + topic.name + " (expected: one of an application)");
        }
        int partitions = Objects.requireNonNullElse(topic.partitions, Topics.PARTITIONS_DEFAULT);
        TopicConfig defaults = TopicConfig.of(topic.name, partitions);
        return new TopicConfig(
                topic.name,
                partitions,
                partitions,
                Objects.requireNonNullElse(topic.permission, defaults.permission()),
                false,
                Objects.requireNonNullElse(topic.attributes, Map.<String, String>of()));
    }

    private static GroupConfig config(GroupDefinition group) {
        requireName("groups", group.name);
        GroupConfig defaults = GroupConfig.of(group.name);
        return new GroupConfig(
                group.name,
                Objects.requireNonNullElse(group.consumeEnabled, defaults.consumeEnabled()),
                Objects.requireNonNullElse(group.broadcastEnabled, defaults.broadcastEnabled()),
                Objects.requireNonNullElse(group.ordered, defaults.ordered()),
                defaults.retryQueues(),
                Objects.requireNonNullElse(group.retriesMax, defaults.retryMax()),
                defaults.notifyMembers(),
                Objects.requireNonNullElse(group.attributes, Map.<String, String>of()),
                group.retryDelaysMs == null
                        ? defaults.retryPolicy()
                        : RetryPolicy.Custom.ofRetries(group.retryDelaysMs));
    }
}
