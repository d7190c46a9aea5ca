package io.ternmq.node.messaging;

import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.protocol.naming.Names;
import org.jspecify.annotations.Nullable;

/** Maps log records to MQTT topic names, whichever protocol produced them. */
public final class MqttRecords {
    /** The type of a subscription whose expression is an MQTT topic filter. */
    public static final String FILTER_TYPE = "MQTT";

    /** Receives delayed retained messages when they are due. Only the server writes to it. */
    public static final String DELAYED_TOPIC = "TERN_MQTT_DELAYED";

    /** The property with the MQTT topic name, if that cannot be derived from the topic and tag. */
    public static final String NAME_PROPERTY = "MQTT_TOPIC";

    private MqttRecords() {}

    /** Returns whether MQTT clients may use the broker topic, which excludes system, retry and dead-letter topics. */
    public static boolean isForApplications(String topic) {
        return !Names.isInternalTopic(topic) && !Names.isRetryTopic(topic) && !Names.isDeadLetterTopic(topic);
    }

    /**
     * Returns the topic that the message was first sent to. For a message in a retry topic, this differs from the
     * record's topic.
     */
    public static String originalTopic(MessageRecord record) {
        String topic = record.topic();
        String original = Names.isRetryTopic(topic) ? record.property(PropertyNames.RETRY_TOPIC) : null;
        return original == null ? topic : original;
    }

    /** Returns a record's MQTT topic name, given that the broker topic corresponds to the first level of that name. */
    public static String name(String topic, @Nullable String claimed, @Nullable String tag) {
        return claimed != null && isNameOf(claimed, topic) ? claimed : TopicName.of(topic, tag);
    }

    /**
     * Returns whether the MQTT topic name is valid and belongs to the broker topic. Any client can set the name
     * property. Without this check, a client could make a message appear in a topic that it may not send to.
     */
    private static boolean isNameOf(String name, String topic) {
        return TopicName.validate(name) == null
                && (topic.equals(Names.MQTT_RETAINED_TOPIC)
                        || TopicName.of(name).topic().equals(topic));
    }

    /**
     * Returns the subscription to those messages of a topic that match a valid MQTT topic filter. Not every node knows
     * the topic mapping, so the subscription trusts the name property of a message. The receiver must verify
     * that name.
     */
    public static TopicSubscription subscription(String topic, String filter) {
        TopicFilter parsed = TopicFilter.of(filter);
        return TopicSubscription.withFilter(topic, FILTER_TYPE, filter, () -> {
            MessageRecord record = new MessageRecord();
            return (buffer, index, length) -> {
                String claimed = record.wrap(buffer, index, length).property(NAME_PROPERTY);
                return (claimed != null && parsed.matches(claimed))
                        || parsed.matches(name(originalTopic(record), claimed, record.property(PropertyNames.TAGS)));
            };
        });
    }
}
