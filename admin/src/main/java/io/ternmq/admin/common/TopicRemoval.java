package io.ternmq.admin.common;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;

/** The conditions of {@link GroupAdmin#removeTopic}. */
public final class TopicRemoval {
    private TopicRemoval() {}

    /** A member or a declaration would start the topic again, and the group would miss or repeat messages. */
    public static void requireUnsubscribed(GroupAdmin groups, String group, String topic) {
        if (groups.isSubscribed(group, topic)) {
            throw AdminException.invalid("group: " + group + " has members that subscribe to " + topic
                    + " (expected: none; stop them first)");
        }
        if (AdminException.ifFound(() -> groups.settings(group))
                .filter(settings -> DeclaredTopics.of(settings.attributes()).contains(topic))
                .isPresent()) {
            throw AdminException.invalid("group: " + group + " is declared for " + topic
                    + " (expected: not; first take it out of the group's topics, as with 'tern group set --topics')");
        }
    }

    public static AdminException notConsumed(String group, String topic) {
        return new AdminException(
                AdminException.Kind.NOT_FOUND,
                "topic-not-consumed",
                "topic: " + topic + " (expected: one that the group " + group + " consumes)");
    }
}
