package io.ternmq.broker.state;

import io.ternmq.broker.catalog.GroupConfig;
import io.ternmq.broker.catalog.Names;
import io.ternmq.broker.catalog.RetryPolicy;
import io.ternmq.broker.catalog.SettingKey;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.catalog.TopicConfig;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Estimates of the heap that stored state takes, in bytes, including what is derived from it and its share of a
 * checkpoint being written. They depend on the stored values alone, so a restart arrives at the same total.
 */
public final class HeapBytes {
    /** A pending transaction. */
    public static final int HALF_MESSAGE = 128;

    /** An id that a topic with a deduplication window remembers. */
    public static final int DEDUPLICATION_ID = 128;

    private static final int TOPIC = 350;

    /** What a wildcard subscription keeps for each application topic, paid when the topic is created. */
    private static final int SUBSCRIBED_TOPIC = 350;

    private static final int PARTITION = 48;

    /** Includes the retry and dead-letter topics, which the shard creates without asking the budget. */
    private static final int GROUP = 1_000;

    private static final int MAP_ENTRY = 128;
    private static final int SETTING = 200;

    /** The text itself, and the growing buffer into which a checkpoint writes all settings at once. */
    private static final int SETTING_COPIES = 4;

    private static final int ONE_BYTE_CHARS = 0x80;
    private static final int UTF8_BYTES_MAX = 3;

    private HeapBytes() {}

    /** @return the estimate for a topic with that many partitions */
    public static long ofTopic(TopicConfig config, int queueCount) {
        int fixed = Names.isOwnTopic(config.name()) ? TOPIC : TOPIC + SUBSCRIBED_TOPIC;
        return fixed + 2L * config.name().length() + (long) PARTITION * queueCount + of(config.attributes());
    }

    /** @return the estimate for a topic; 0 for null */
    public static long of(@Nullable Topic topic) {
        return topic == null ? 0 : ofTopic(topic.config(), topic.queueCount());
    }

    /** @return the estimate for a group; 0 for null */
    public static long of(@Nullable GroupConfig group) {
        if (group == null) {
            return 0;
        }
        int delays = group.retryPolicy() instanceof RetryPolicy.Custom custom
                ? custom.delaysMs().size()
                : 0;
        // The server's own groups are few, and must be available when the budget is used up.
        boolean isOwn = Names.isSystemGroup(group.name()) || group.name().equals(SettingKey.MQTT);
        return (isOwn ? 0 : GROUP + 4L * group.name().length()) + of(group.attributes()) + 4L * Long.BYTES * delays;
    }

    /** @return the estimate for a stored setting; 0 when the value is null */
    public static long ofSetting(SettingKey key, @Nullable String value) {
        return value == null ? 0 : SETTING + SETTING_COPIES * storedBytes(key, value);
    }

    /** @return an upper bound of the setting's size in a checkpoint; 0 when the value is null */
    static long storedBytes(SettingKey key, @Nullable String value) {
        return value == null ? 0 : 3L * Integer.BYTES + ofText(key.namespace()) + ofText(key.key()) + ofText(value);
    }

    /** @return the estimate for a group's entry in the table of offsets, or a topic's entry in a group's */
    static long ofOffsets(String name, int queueCount) {
        return MAP_ENTRY + name.length() + 2L * Long.BYTES * queueCount;
    }

    private static long of(Map<String, String> attributes) {
        long bytes = 0;
        for (Map.Entry<String, String> attribute : attributes.entrySet()) {
            bytes += MAP_ENTRY
                    + 2L * (attribute.getKey().length() + attribute.getValue().length());
        }
        return bytes;
    }

    private static long ofText(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= ONE_BYTE_CHARS) {
                return (long) UTF8_BYTES_MAX * text.length();
            }
        }
        return text.length();
    }
}
