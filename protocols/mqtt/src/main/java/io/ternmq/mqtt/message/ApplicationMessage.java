package io.ternmq.mqtt.message;

import io.ternmq.node.pubsub.MqttRecords;
import io.ternmq.node.pubsub.TailedMessage;
import io.ternmq.node.pubsub.TopicMapping;
import io.ternmq.protocol.message.BodyDecompression;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.PropertyScanner;
import io.ternmq.protocol.mqtt.TopicName;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A stored message as MQTT subscribers receive it, regardless of the protocol that produced it. Shared by all
 * subscribers and must not be modified.
 */
public final class ApplicationMessage implements TailedMessage {
    /** The heap overhead of an instance, excluding its payload. */
    private static final int OBJECT_BYTES = 384;

    private static final long SECOND_MS = 1_000;
    private static final int QOS_MAX = 2;
    private static final byte[] NO_PROPERTIES = {};

    private final String brokerTopic;
    private final String storedTopic;
    private final String topic;
    private final byte[] payload;
    private final int qos;
    private final boolean retained;
    private final @Nullable String publisher;
    private final long location;
    private final long queueOffset;
    private final long expiresMs;
    private final byte[] properties;

    private ApplicationMessage(MessageRecord record, long location, TopicMapping mapping) {
        // Most messages have only these properties, and need no map.
        String tag = null;
        String client = null;
        String qosText = null;
        Map<String, String> others = Map.of();
        PropertyScanner scanner =
                new PropertyScanner().wrap(record.buffer(), record.propertiesIndex(), record.propertiesLength());
        while (scanner.next()) {
            if (scanner.nameIs(PropertyNames.TAGS)) {
                tag = scanner.value();
            } else if (scanner.nameIs(MqttRecordProperties.CLIENT)) {
                client = scanner.value();
            } else if (scanner.nameIs(MqttRecordProperties.QOS)) {
                qosText = scanner.value();
            } else if (!scanner.nameIs(PropertyNames.UNIQUE_KEY)
                    && !scanner.nameIs(PropertyNames.MSG_REGION)
                    && !scanner.nameIs(PropertyNames.TRACE_ON)) {
                others = others.isEmpty() ? new LinkedHashMap<>() : others;
                others.put(scanner.name(), scanner.value());
            }
        }

        byte[] stored = record.body();
        this.payload = BodyDecompression.decompress(record.sysFlag(), stored, MessageRecordLayout.BODY_BYTES_MAX);
        String originalTopic = MqttRecords.originalTopic(record);
        String claimed = others.get(MqttRecords.NAME_PROPERTY);
        this.topic = mapping.name(record, originalTopic, claimed, tag);
        this.storedTopic = originalTopic;
        this.brokerTopic = topic.equals(claimed) ? TopicName.of(topic).topic() : originalTopic;
        this.publisher = client;
        this.qos = publisher == null ? QOS_MAX : (int) MqttRecordProperties.number(qosText, QOS_MAX);
        this.retained = others.containsKey(MqttRecordProperties.RETAIN);
        this.location = location;
        this.queueOffset = record.queueOffset();
        PublishProperties published = others.isEmpty() ? PublishProperties.NONE : MqttRecordProperties.restore(others);
        this.expiresMs = published.expiryS() == PublishProperties.ABSENT
                ? Long.MAX_VALUE
                : record.storeTimestamp() + SECOND_MS * published.expiryS();
        this.properties = others.isEmpty() ? NO_PROPERTIES : PropertyEncoder.encode(published);
    }

    /**
     * Creates a message from a copy of the record. The message keeps the given location, by which the record was
     * looked up, even if compaction has since relocated the record.
     */
    public static ApplicationMessage at(MessageRecord record, long location, TopicMapping mapping) {
        return new ApplicationMessage(record, location, mapping);
    }

    /** Returns the MQTT topic name. */
    public String topic() {
        return topic;
    }

    /** Returns the payload, which must not be modified. */
    public byte[] payload() {
        return payload;
    }

    /** Returns the publish QoS. Messages from other protocols report 2, so that each subscription's QoS applies. */
    public int qos() {
        return qos;
    }

    public boolean isRetained() {
        return retained;
    }

    /** Returns the publisher's client id; empty for other protocols. */
    public String publisher() {
        return publisher == null ? "" : publisher;
    }

    /** Returns whether the given client published this message. */
    public boolean isPublishedBy(String clientId) {
        return clientId.equals(publisher);
    }

    /** Returns the broker topic that holds the record, or from which it was copied for a retry. */
    public String storedTopic() {
        return storedTopic;
    }

    /** Returns the broker topic of the first level, to which permissions refer wherever the message is stored. */
    public String brokerTopic() {
        return brokerTopic;
    }

    @Override
    public long location() {
        return location;
    }

    @Override
    public long queueOffset() {
        return queueOffset;
    }

    /** Returns the seconds until expiry, at least 0, or {@link Long#MAX_VALUE} if it never expires. */
    public long secondsLeft(long nowMs) {
        return expiresMs == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : Math.max(0, (expiresMs - nowMs + SECOND_MS - 1) / SECOND_MS);
    }

    /** Returns the encoded MQTT 5 properties common to all subscribers, which must not be modified. */
    public byte[] properties() {
        return properties;
    }

    @Override
    public int heldBytes() {
        return OBJECT_BYTES
                + payload.length
                + properties.length
                + Character.BYTES * (topic.length() + (publisher == null ? 0 : publisher.length()));
    }
}
