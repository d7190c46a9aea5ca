package io.ternmq.protocol.naming;

import io.ternmq.admin.NameEscaping;
import java.util.Set;

/** Naming rules for topics and groups, and the reserved names. */
public final class Names {
    public static final String RETRY_PREFIX = "%RETRY%";

    public static final String DEAD_LETTER_PREFIX = "%DLQ%";

    /** The consumer group that reads on behalf of all MQTT clients. */
    public static final String MQTT_GROUP = "TERN_MQTT";

    /** The template for auto-created topics; RocketMQ clients use this name. */
    public static final String TEMPLATE_TOPIC = "TBW102";

    /** Holds delayed messages, one queue per delay level. */
    public static final String SCHEDULE_TOPIC = "SCHEDULE_TOPIC_XXXX";

    /** Holds half messages until their transactions end. Not readable by consumers. */
    public static final String HALF_TOPIC = "RMQ_SYS_TRANS_HALF_TOPIC";

    /** Holds half messages that were discarded after the last transaction check. */
    public static final String DISCARDED_HALF_TOPIC = "TRANS_CHECK_MAX_TIME_TOPIC";

    /** Holds delayed messages that could not be delivered. */
    public static final String UNDELIVERED_TOPIC = "TERN_UNDELIVERED";

    /** Holds the latest retained message of each MQTT topic. Only the server writes to it. */
    public static final String MQTT_RETAINED_TOPIC = "TERN_MQTT_RETAINED";

    /** Holds the MQTT sessions and references to retained messages that have moved to disk. */
    public static final String MQTT_PAGES_TOPIC = "TERN_MQTT_PAGES";

    /** Holds the queues of the MQTT sessions that have moved to disk. */
    public static final String MQTT_PARKED_TOPIC = "TERN_MQTT_PARKED";

    /** Holds messages on their way to another shard, one queue per destination. */
    public static final String FORWARD_TOPIC = "TERN_FORWARD";
    /** Receives the traces of clients that have tracing enabled. */
    public static final String TRACE_TOPIC = "RMQ_SYS_TRACE_TOPIC";

    /** Holds timed messages, one queue per time slot. */
    public static final String TIMER_TOPIC = "rmq_sys_wheel_timer";

    /** The group used by tools that only browse messages. */
    public static final String TOOLS_GROUP = "TOOLS_CONSUMER";

    private static final String INTERNAL_PREFIX = "TERN_";
    public static final String AUDIT_TOPIC = INTERNAL_PREFIX + "AUDIT";

    /**
     * Holds the messages of MQTT topics whose first level has no topic of its own. It counts as an internal topic, so
     * that wildcard grants do not apply to it.
     */
    public static final String DEVICES_TOPIC = INTERNAL_PREFIX + "DEVICES";

    /** In the database engine, the topic that holds the replies of all request-reply calls. */
    private static final String REPLY_TOPIC = "%REPLY%";

    /** Kafka's limit. It counts the characters of a name as people write it. */
    public static final int TOPIC_CHARS_MAX = 249;

    private static final Set<String> SYSTEM_GROUPS = Set.of(
            TOOLS_GROUP,
            "FILTERSRV_CONSUMER",
            "SELF_TEST_C_GROUP",
            "CID_ONS-HTTP-PROXY",
            "CID_ONSAPI_PULL",
            "CID_ONSAPI_PERMISSION",
            "CID_ONSAPI_OWNER",
            "CID_RMQ_SYS_TRANS");

    private static final Set<String> WRITTEN_BY_BROKER =
            Set.of(SCHEDULE_TOPIC, TIMER_TOPIC, HALF_TOPIC, DISCARDED_HALF_TOPIC, UNDELIVERED_TOPIC, FORWARD_TOPIC);
    private static final Set<String> SYSTEM_TOPICS = Set.of(
            TEMPLATE_TOPIC,
            SCHEDULE_TOPIC,
            TIMER_TOPIC,
            TRACE_TOPIC,
            HALF_TOPIC,
            DISCARDED_HALF_TOPIC,
            UNDELIVERED_TOPIC,
            FORWARD_TOPIC);

    private Names() {}

    public static String retryTopic(String group) {
        return RETRY_PREFIX + group;
    }

    public static boolean isRetryTopic(String topic) {
        return topic.startsWith(RETRY_PREFIX);
    }

    public static String groupOfRetryTopic(String topic) {
        return topic.substring(RETRY_PREFIX.length());
    }

    public static String deadLetterTopic(String group) {
        return DEAD_LETTER_PREFIX + group;
    }

    public static boolean isDeadLetterTopic(String topic) {
        return topic.startsWith(DEAD_LETTER_PREFIX);
    }

    /** Returns whether the topic holds a group's retries or dead letters. */
    public static boolean isGroupTopic(String topic) {
        return isRetryTopic(topic) || isDeadLetterTopic(topic);
    }

    /** Returns the group of a retry or dead-letter topic. */
    public static String groupOf(String topic) {
        return topic.substring((isRetryTopic(topic) ? RETRY_PREFIX : DEAD_LETTER_PREFIX).length());
    }

    /** Returns whether the topic is a system topic: never deleted, and changed only by the broker. */
    public static boolean isSystemTopic(String topic) {
        return SYSTEM_TOPICS.contains(topic);
    }

    /** Returns whether the server created the topic for internal use, including topics that operators may change. */
    public static boolean isInternalTopic(String topic) {
        return isSystemTopic(topic) || topic.startsWith(INTERNAL_PREFIX) || topic.equals(REPLY_TOPIC);
    }

    /**
     * Returns whether the topic is defined on the metadata shard and copied from there to every shard. Any other topic
     * is defined by each shard separately, and may be missing on some shards.
     */
    public static boolean isShardedTopic(String topic) {
        return !isSystemTopic(topic)
                && !isRetryTopic(topic)
                && !isDeadLetterTopic(topic)
                && !topic.equals(AUDIT_TOPIC)
                && !topic.startsWith(MQTT_GROUP);
    }

    /** Returns whether RocketMQ's tools assume that the group exists. */
    public static boolean isSystemGroup(String group) {
        return SYSTEM_GROUPS.contains(group);
    }

    /** Returns whether the group's offsets stand for consumption, unlike those of the server's and the tools' groups. */
    public static boolean isConsumerGroup(String group) {
        return !isSystemGroup(group) && !group.equals(MQTT_GROUP);
    }

    /** Returns whether only the broker may write to the topic. */
    public static boolean isWrittenByBroker(String topic) {
        return WRITTEN_BY_BROKER.contains(topic);
    }

    /** Throws {@link IllegalArgumentException} if the topic name is invalid. */
    public static void checkTopic(String topic) {
        // retry and dead-letter topics are a prefix plus a group name, so they may be longer
        boolean derived = topic.startsWith(RETRY_PREFIX) || topic.startsWith(DEAD_LETTER_PREFIX);
        boolean isCounted =
                !derived && topic.length() > TOPIC_CHARS_MAX && topic.length() <= NameEscaping.STORED_CHARS_MAX;
        String written = isCounted ? NameEscaping.unescape(topic) : "";
        if (topic.isEmpty() || written.length() > TOPIC_CHARS_MAX) {
            check("topic", written, TOPIC_CHARS_MAX);
        }
        check("topic", topic, NameEscaping.STORED_CHARS_MAX);
    }

    /** Throws {@link IllegalArgumentException} if the group name is invalid. */
    public static void checkGroup(String group) {
        check("group", group, NameEscaping.GROUP_CHARS_MAX);
    }

    private static void check(String kind, String name, int charsMax) {
        String problem = NameEscaping.problem(kind, name, charsMax);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
    }
}
