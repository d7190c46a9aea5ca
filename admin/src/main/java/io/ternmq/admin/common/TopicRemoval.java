package io.ternmq.admin.common;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;

/** The conditions of {@link GroupAdmin#removeTopic}. */
public final class TopicRemoval {
    private TopicRemoval() {}

    /** A member that subscribes to the topic would start it again, and miss or repeat messages. */
    public static void requireUnsubscribed(GroupAdmin groups, String group, String topic) {
        if (groups.isSubscribed(group, topic)) {
            throw AdminException.invalid("group: " + group + " has members that subscribe to " + topic
                    + " (expected: none; stop them first)");
        }
    }

    public static AdminException notConsumed(String group, String topic) {
        return new AdminException(
                AdminException.Kind.NOT_FOUND,
                "topic-not-consumed",
                "topic: " + topic + " (expected: one that the group " + group + " consumes)");
    }
}
