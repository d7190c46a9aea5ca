package io.ternmq.protocol.attribute;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Page;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.common.Plans;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a change of a topic's retention would delete at once.
 *
 * @param from the topic's retention attributes now
 * @param to its retention attributes afterwards
 * @param messages the number of retained messages
 * @param deleted how many of them are beyond the new limits
 * @param isEstimate true if that number depends on the sizes of messages, or on what groups have consumed
 */
public record RetentionPlan(
        String topic,
        Map<String, String> from,
        Map<String, String> to,
        long messages,
        long deleted,
        boolean isEstimate) {

    /** @param changes attributes to set, of which an empty value removes one; others than retention's are ignored */
    public static RetentionPlan of(AdminAreas admin, String topic, Map<String, String> changes) {
        TopicView view = admin.topics().get(topic);
        Map<String, String> attributes = new TreeMap<>(view.attributes());
        RetentionAliases.clearChanged(attributes, changes::containsKey);
        changes.forEach((name, value) -> {
            String problem = value.isEmpty() || value.equals(view.attributes().get(name))
                    ? null
                    : TopicSetting.problem(name, value, TopicSetting.Scope.values());
            if (problem != null) {
                throw AdminException.invalid(problem);
            }
            attributes.compute(name, (same, old) -> value.isEmpty() ? null : TopicSetting.stored(name, value));
        });
        Map<String, String> after = limits(RetentionAliases.resolve(attributes, view.attributes()));
        TopicRetention old = TopicRetention.of(view.attributes());
        TopicRetention retention = TopicRetention.of(after);

        boolean isDefault = retention.timeMs() == TopicRetention.DEFAULT;
        boolean hasTime = !isDefault && retention.timeMs() != TopicRetention.UNLIMITED;
        long byTime = hasTime ? admin.topics().countOlder(topic, retention.timeMs()) : 0;
        boolean losesOwnTime = isDefault && old.timeMs() != TopicRetention.DEFAULT;
        long consumed = retention.untilConsumed() || losesOwnTime ? consumed(admin, view, isDefault) : 0;
        long estimated = Math.max(consumed, beyondSize(admin, view, retention.bytes()));
        if (!after.equals(limits(view.attributes()))) {
            Plans.requireComplete(admin);
        }
        return new RetentionPlan(
                topic,
                limits(view.attributes()),
                after,
                view.messages(),
                Math.max(byTime, estimated),
                estimated > byTime);
    }

    private static Map<String, String> limits(Map<String, String> attributes) {
        Map<String, String> limits = new TreeMap<>(attributes);
        limits.keySet().removeIf(name -> !TopicRetention.isAttribute(name));
        return limits;
    }

    /** Returns an upper bound: the messages that the slowest group has consumed. */
    private static long consumed(AdminAreas admin, TopicView topic, boolean countsWithoutGroups) {
        long lag = admin.topics().groups(topic.name()).stream()
                .mapToLong(TopicAdmin.TopicGroup::lagMessages)
                .max()
                .orElse(countsWithoutGroups ? 0 : topic.messages());
        return Math.max(0, topic.messages() - lag);
    }

    private static long beyondSize(AdminAreas admin, TopicView topic, long bytesMax) {
        if (topic.bytes() <= bytesMax) {
            return 0;
        }
        long keptMax = (long) ((double) bytesMax * topic.messages() / topic.bytes());
        return Page.all(page -> admin.topics().partitions(topic.name(), page)).stream()
                .mapToLong(partition -> Math.max(0, partition.messages() - keptMax))
                .sum();
    }

    /** Returns a text such as {@code 5 of 20 messages}. */
    public String summary() {
        return (isEstimate ? "up to about " : "") + deleted + " of " + messages + " messages";
    }
}
