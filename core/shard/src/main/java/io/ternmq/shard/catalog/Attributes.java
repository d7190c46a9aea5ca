package io.ternmq.shard.catalog;

import io.ternmq.admin.common.DeclaredTopics;
import io.ternmq.admin.common.FairAttributes;
import io.ternmq.admin.common.GroupPause;
import io.ternmq.protocol.attribute.CleanupPolicy;
import io.ternmq.protocol.attribute.CompactionSettings;
import io.ternmq.protocol.attribute.Priority;
import io.ternmq.protocol.attribute.RetentionAliases;
import io.ternmq.protocol.attribute.ShareGroupAttributes;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Validates topic and group attributes. An unknown attribute is rejected, and the error names it. */
public final class Attributes {

    private static final List<String> GROUP_ATTRIBUTES = List.of(
            GroupRates.MESSAGES,
            GroupRates.BYTES,
            GroupRates.CLIENT_MESSAGES,
            GroupRates.CLIENT_BYTES,
            DeclaredTopics.ATTRIBUTE,
            Priority.FACTOR,
            Ordering.UNORDERED,
            ShareGroupAttributes.START,
            ShareGroupAttributes.LEASE_MS,
            ShareGroupAttributes.ISOLATION);

    private Attributes() {}

    /**
     * Validates a topic's attributes. Unchanged attributes are skipped, because an older version may have accepted
     * them.
     *
     * @param current the topic's current attributes
     * @return an error message, or null if they are valid
     */
    public static @Nullable String problem(TopicConfig topic, Map<String, String> current) {
        String cleanup = cleanupProblem(topic);
        String problem = cleanup != null
                ? cleanup
                : firstProblem(
                        topic.attributes(),
                        current,
                        (name, value) -> TopicSetting.problem(name, value, TopicSetting.Scope.values()));
        problem = problem != null ? problem : CompactionSettings.problem(topic.attributes());
        return problem != null
                ? problem
                : retentionProblem(topic.withAttributes(RetentionAliases.resolve(topic.attributes(), current)));
    }

    /** Returns a valid topic as it is stored; see {@link TopicSetting#stored} and {@link RetentionAliases}. */
    public static TopicConfig stored(TopicConfig topic, Map<String, String> current) {
        Map<String, String> attributes = new TreeMap<>(topic.attributes());
        attributes.replaceAll(TopicSetting::stored);
        return topic.withAttributes(RetentionAliases.resolve(attributes, current));
    }

    private static @Nullable String cleanupProblem(TopicConfig topic) {
        String value = topic.attributes().getOrDefault(TopicSetting.CLEANUP_POLICY.key(), "");
        String name = topic.name();
        if (CleanupPolicy.parse(value) == null) {
            return TopicSetting.CLEANUP_POLICY.problem(value);
        }
        if (Names.isInternalTopic(name) && CleanupPolicy.parse(value) == CleanupPolicy.COMPACTION_AND_DELETE) {
            return TopicSetting.CLEANUP_POLICY.key() + ": " + value + " (expected: one policy, since " + name
                    + " is internal)";
        }
        return topic.isCompacted()
                        && (Names.isRetryTopic(name) || Names.isDeadLetterTopic(name) || Names.isSystemTopic(name))
                ? TopicSetting.CLEANUP_POLICY.key() + ": " + value + " (expected: DELETE, since " + name
                        + " is written by the broker)"
                : null;
    }

    private static @Nullable String retentionProblem(TopicConfig topic) {
        String name = topic.name();
        if (!TopicRetention.of(topic.attributes()).isDeclared()) {
            return null;
        }
        if (!CleanupPolicy.of(topic.attributes()).deletes()) {
            return "retention: set for the compacted topic " + name
                    + " (expected: either retention or compaction, or the policy compact,delete)";
        }
        return Names.isInternalTopic(name) || Names.isRetryTopic(name)
                ? "retention: set for " + name + " (expected: an application's topic or a dead-letter topic)"
                : null;
    }

    /** Validates a group's attributes in the same way as a topic's. */
    public static @Nullable String problem(GroupConfig group, Map<String, String> current, FeatureLevel level) {
        if (group.attributes().containsKey(DeclaredTopics.ATTRIBUTE) && !level.has(Feature.DECLARED_GROUPS)) {
            return "topics: declaring them for a group needs 'tern upgrade finalize' (expected: none until then)";
        }
        String problem = firstProblem(group.attributes(), current, Attributes::groupProblem);
        return problem != null ? problem : FairAttributes.problem(group.attributes());
    }

    private static @Nullable String firstProblem(
            Map<String, String> attributes,
            Map<String, String> current,
            BiFunction<String, String, @Nullable String> check) {
        for (Map.Entry<String, String> attribute : attributes.entrySet()) {
            String problem = attribute.getValue().equals(current.get(attribute.getKey()))
                    ? null
                    : check.apply(attribute.getKey(), attribute.getValue());
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    /**
     * Validates one group attribute. Rate limits are skipped, because they were validated when the change was
     * requested.
     */
    private static @Nullable String groupProblem(String name, String value) {
        if (name.equals(Priority.FACTOR)) {
            return Priority.problem(value);
        }
        if (name.equals(DeclaredTopics.ATTRIBUTE)) {
            return DeclaredTopics.problem(value);
        }
        if (name.equals(GroupPause.UNTIL_MS)) {
            return GroupPause.problem(value);
        }
        if (name.equals(Ordering.UNORDERED)) {
            return Ordering.problem(value);
        }
        if (ShareGroupAttributes.ALL.contains(name)) {
            return ShareGroupAttributes.problem(name, value);
        }
        if (FairAttributes.includes(name)) {
            return FairAttributes.problem(name, value);
        }
        return GROUP_ATTRIBUTES.contains(name)
                ? null
                : "attribute: " + name + " (expected: " + String.join(", ", GROUP_ATTRIBUTES) + ", "
                        + FairAttributes.NAMES + ")";
    }
}
