package io.ternmq.mqtt.message;

import io.ternmq.node.messaging.MqttRecords;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MqttOrigin;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.PropertyScanner;
import io.ternmq.protocol.message.WideRecords;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.pubsub.TopicMapping;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The metadata of an {@link ApplicationMessage}, parsed from its record's topic and properties. Immutable. */
final class MessageEnvelope {
    private static final int QOS_MAX = 2;
    private static final byte[] NO_PROPERTIES = {};

    final String brokerTopic;
    final String storedTopic;
    final String topic;
    final int qos;
    final boolean isRetained;

    /** Whether the message stands for an empty one with the RETAIN flag. */
    final boolean clearsRetained;

    /** The properties of the retained message that a sender of another protocol asks for; otherwise null. */
    final @Nullable PublishProperties toRetain;

    final @Nullable String publisher;
    final long expiryS;
    final byte[] properties;

    /**
     * Whether the MQTT topic name also depends on the record's timestamp, because topic mapping rules can change over
     * time.
     */
    final boolean dependsOnTime;

    /** Where the unique key's value begins and ends, relative to the record's end; both 0 if there is no key. */
    final int keyBegin;

    final int keyEnd;

    MessageEnvelope(MessageRecord record, TopicMapping mapping) {
        // Parse the common properties into local variables, so that most messages need no map.
        String tag = null;
        String client = null;
        String qosText = null;
        Map<String, String> others = Map.of();
        int index = record.propertiesIndex();
        int end = index + record.propertiesLength();
        int keyIndex = end;
        int keyLength = 0;
        PropertyScanner scanner = new PropertyScanner().wrap(record.buffer(), index, end - index);
        while (scanner.next()) {
            if (scanner.nameIs(PropertyNames.TAGS)) {
                tag = scanner.value();
            } else if (scanner.nameIs(MqttRecordProperties.CLIENT)) {
                client = scanner.value();
            } else if (scanner.nameIs(MqttRecordProperties.QOS)) {
                qosText = scanner.value();
            } else if (scanner.nameIs(PropertyNames.UNIQUE_KEY)) {
                keyIndex = scanner.valueIndex();
                keyLength = scanner.valueLength();
            } else if (!scanner.nameIs(PropertyNames.MSG_REGION) && !scanner.nameIs(PropertyNames.TRACE_ON)) {
                others = others.isEmpty() ? new LinkedHashMap<>() : others;
                others.put(scanner.name(), scanner.value());
            }
        }
        if (record.isWide()) { // MQTT's strings have two-byte lengths
            others = WideRecords.narrow(others);
        }
        this.keyBegin = keyIndex - end;
        this.keyEnd = keyBegin + keyLength;

        String claimed = others.get(MqttRecords.NAME_PROPERTY);
        this.storedTopic = MqttRecords.originalTopic(record);
        this.topic = mapping.name(record, storedTopic, claimed, tag);
        this.dependsOnTime = claimed != null && mapping.hasRules();
        this.brokerTopic = topic.equals(claimed) ? TopicName.of(topic).topic() : storedTopic;
        // A reply may have copied the properties of a client's message. Its QoS and RETAIN flag do not apply then.
        boolean isCopied = client != null && MqttOrigin.isCopied(record.sysFlag());
        this.publisher = isCopied ? null : client;
        this.qos = publisher == null ? QOS_MAX : (int) MqttRecordProperties.number(qosText, QOS_MAX);
        String retain = others.get(MqttRecordProperties.RETAIN);
        this.clearsRetained = MqttRecordProperties.CLEAR.equals(retain);
        this.isRetained = clearsRetained || (!isCopied && Boolean.parseBoolean(retain));

        PublishProperties published = others.isEmpty() ? PublishProperties.NONE : MqttRecordProperties.restore(others);
        this.toRetain = isRetained && publisher == null ? published : null;
        this.expiryS = published.expiryS();
        this.properties = others.isEmpty() ? NO_PROPERTIES : PropertyEncoder.encode(published, publisher != null);
    }
}
