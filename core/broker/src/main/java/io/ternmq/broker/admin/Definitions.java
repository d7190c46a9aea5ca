package io.ternmq.broker.admin;

import io.ternmq.admin.DefinitionAdmin.GroupDefinition;
import io.ternmq.admin.DefinitionAdmin.TopicDefinition;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.RetryPolicy;
import io.ternmq.shard.catalog.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Exports and imports all topics and groups as one document. Admin threads only. */
public final class Definitions {
    /** The version of the document format. */
    static final int VERSION = 1;

    private final Topics allTopics;
    private final Groups allGroups;

    Definitions(Topics allTopics, Groups allGroups) {
        this.allTopics = allTopics;
        this.allGroups = allGroups;
    }

    /** Returns whether no application topic or group exists. */
    public boolean isEmpty() {
        Page.Request one = Page.Request.first(1);
        return allGroups.list("", GroupAdmin.Sort.NAME, one).items().isEmpty()
                && allTopics
                        .list(new TopicAdmin.Selection("", false), TopicAdmin.Sort.NAME, one)
                        .items()
                        .isEmpty();
    }

    /**
     * The application topics and groups, sorted by name.
     *
     * @param version the format version, currently 1
     */
    public record Document(
            @Nullable Integer version,
            @Nullable List<TopicDefinition> topics,
            @Nullable List<GroupDefinition> groups) {}

    /** The numbers of imported topics and groups. */
    public record Imported(int topics, int groups) {}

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

    /** Creates or updates everything in the document. Validates all of it before changing anything. */
    public Imported importDocument(Document document) {
        if (Objects.requireNonNullElse(document.version, VERSION) != VERSION) {
            throw AdminErrors.illegal("version: " + document.version + " (expected: " + VERSION + ")");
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

    /** Any field of a parsed document may be missing. */
    private static void requireName(String list, @Nullable String name) {
        if (name == null) {
            throw AdminErrors.illegal("name: missing (expected: a name for each of the " + list + ")");
        }
    }

    private static TopicConfig config(TopicDefinition topic) {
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
                Objects.requireNonNullElse(topic.attributes(), Map.<String, String>of()));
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
