package io.ternmq.shard.state;

import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.partition.Fences;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.receive.RetryPolicy;
import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateValue;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Heap size estimates for stored state, in bytes, including derived data and checkpoint buffers. They depend only on
 * stored values, so the total is the same after a restart.
 */
public final class HeapBytes {
    public static final int HALF_MESSAGE = 128;
    public static final int DEDUPLICATION_ID = 128;
    private static final int TOPIC = 350;

    /** The heap that wildcard subscriptions need per application topic. It is charged when the topic is created. */
    private static final int SUBSCRIBED_TOPIC = 350;

    /** A pair of a producer and a partition: its row, its slots in the index, and the room that the arrays keep free. */
    static final int PRODUCER = 48;

    /** A partition's entry in the table of producers. */
    static final int PRODUCERS_PARTITION = 56;

    private static final int ARRAY_HEADER = 16;

    private static final int LEGACY_PRODUCER = 800;

    /** A group's map of topics in the offset table. */
    private static final int OFFSETS_OF_GROUP = 224;

    private static final int PARTITION = 48;

    /**
     * The estimate for a group. It includes the group's retry and dead-letter topics, which the shard creates without a
     * budget check.
     */
    private static final int GROUP = 1_000;

    private static final int MAP_ENTRY = 128;
    private static final int SETTING = 200;

    /**
     * A setting is charged at this multiple of its size. The charge covers the text on the heap, plus the buffer into
     * which a checkpoint writes all settings at once.
     */
    private static final int SETTING_COPIES = 4;

    private static final int ONE_BYTE_CHARS = 0x80;
    private static final int UTF8_BYTES_MAX = 3;

    private HeapBytes() {}

    public static long ofTopic(TopicConfig config, int queueCount) {
        int fixed = Names.isInternalTopic(config.name()) ? TOPIC : TOPIC + SUBSCRIBED_TOPIC;
        return fixed + 2L * config.name().length() + (long) PARTITION * queueCount + of(config.attributes());
    }

    public static long of(@Nullable Topic topic) {
        if (topic == null) {
            return 0;
        }
        PartitionMap map = topic.map();
        long bytes = ofTopic(topic.config(), topic.queueCount()) + (map == null ? 0 : map.heapBytes());
        for (Fences.Fence fence : topic.fences().all()) {
            bytes += MAP_ENTRY + 4L * Long.BYTES * fence.ends().size();
        }
        return bytes;
    }

    public static long of(@Nullable GroupConfig group) {
        if (group == null) {
            return 0;
        }
        int delays = group.retryPolicy() instanceof RetryPolicy.Custom custom
                ? custom.delaysMs().size()
                : 0;
        // Internal groups are few and must be available even when the budget is exhausted.
        boolean isInternal = Names.isSystemGroup(group.name()) || group.name().equals(Names.MQTT_GROUP);
        return (isInternal ? 0 : GROUP + 4L * group.name().length())
                + of(group.attributes())
                + 4L * Long.BYTES * delays;
    }

    /**
     * Returns the estimate for a pair of a producer and a partition below feature level 5. A replica or a rollback may
     * then run a version that keeps each batch as objects, and a checkpoint has the topic's name in each batch.
     */
    static long ofLegacyProducer(String topic) {
        return LEGACY_PRODUCER + 5L * topic.length();
    }

    static long ofProducerHistory(int length) {
        return (long) ARRAY_HEADER + length;
    }

    /** Returns the estimate for a topic's entry in the table of producers. */
    static long ofProducersTopic(String topic) {
        return (long) MAP_ENTRY + topic.length();
    }

    public static long ofSetting(SettingKey key, @Nullable String value) {
        return value == null ? 0 : SETTING + SETTING_COPIES * storedBytes(key, value);
    }

    /** Returns an upper bound of the setting's size in a checkpoint; 0 if the value is null. */
    static long storedBytes(SettingKey key, @Nullable String value) {
        return value == null ? 0 : 3L * Integer.BYTES + ofText(key.namespace()) + ofText(key.key()) + ofText(value);
    }

    static long ofRow(StateId id, @Nullable StateValue value) {
        return value == null ? 0 : SETTING + SETTING_COPIES * storedBytes(id, value);
    }

    /** Returns about the row's size in a checkpoint; 0 if the value is null. */
    static long storedBytes(StateId id, @Nullable StateValue value) {
        if (value == null) {
            return 0;
        }
        long bytes = 5L * Integer.BYTES + value.bytes().length;
        for (String name : id.names()) {
            bytes += Integer.BYTES + ofText(name);
        }
        return bytes;
    }

    /** Returns the estimate for a group's entry in the offset table, without its topics. */
    static long ofGroupOffsets(String group) {
        return (long) OFFSETS_OF_GROUP + group.length();
    }

    /** Returns the estimate for a group's offsets in one topic. An offset with its leader epoch takes 12 bytes of 16. */
    static long ofOffsets(String topic, int queueCount) {
        return MAP_ENTRY + topic.length() + 2L * Long.BYTES * queueCount;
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
