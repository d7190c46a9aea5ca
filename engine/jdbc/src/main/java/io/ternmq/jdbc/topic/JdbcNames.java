package io.ternmq.jdbc.topic;

import io.ternmq.InvalidRequestException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.AuditAdmin;
import io.ternmq.admin.NameEscaping;

/** The naming rules for topics and groups, with the lengths that fit the schema, and the reserved names. */
public final class JdbcNames {

    /**
     * Prefix of a group's retry topic. It is used by members that divide the partitions among themselves and read them
     * by offset.
     */
    public static final String RETRY_PREFIX = "%RETRY%";

    public static final String DEAD_LETTER_PREFIX = "%DLQ%";

    public static final String REPLIES = "%REPLY%";

    private static final int TOPIC_CHARS_MAX = 127;
    private static final int DERIVED_CHARS_MAX = 255;

    private JdbcNames() {}

    public static void checkTopic(String topic) {
        check("topic", topic, isOfGroup(topic) ? DERIVED_CHARS_MAX : TOPIC_CHARS_MAX);
    }

    /** Throws {@link AdminException} if only the queue itself may write to the topic. */
    public static void requireNotInternal(String topic) {
        if (topic.equals(AuditAdmin.TOPIC) || topic.equals(REPLIES)) {
            throw new AdminException(
                    AdminException.Kind.FORBIDDEN,
                    "not-permitted",
                    "topic: " + topic + " (expected: one that is not internal)");
        }
    }

    /** Returns whether the topic holds a group's retries or dead letters. */
    public static boolean isOfGroup(String topic) {
        return topic.startsWith(RETRY_PREFIX) || topic.startsWith(DEAD_LETTER_PREFIX);
    }

    public static boolean isDeadLetterTopic(String topic) {
        return topic.startsWith(DEAD_LETTER_PREFIX);
    }

    public static void checkGroup(String group) {
        check("group", group, DERIVED_CHARS_MAX - RETRY_PREFIX.length());
    }

    private static void check(String kind, String name, int charsMax) {
        String problem = NameEscaping.problem(kind, name, charsMax);
        if (problem != null) {
            throw new InvalidRequestException(problem);
        }
    }
}
