package io.ternmq.mqtt.message;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.ternmq.node.pubsub.MqttRecords;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.mqtt.TopicName;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The content of a PUBLISH.
 *
 * @param topic the MQTT topic name, validated with {@link TopicName#validate}
 * @param payload must not be modified afterwards
 * @param qos 0 to 2
 * @param isRetained the RETAIN flag
 * @param properties the MQTT 5 properties
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
public record PublishContent(String topic, byte[] payload, int qos, boolean isRetained, MqttProperties properties) {
    /**
     * Returns the properties of the message's log record.
     *
     * @param target the broker topic and tag that the MQTT topic name maps to
     * @param clientId the publisher
     */
    public Map<String, String> recordProperties(TopicName target, String clientId) {
        Map<String, String> stored = new LinkedHashMap<>();
        MqttRecordProperties.store(properties, stored);
        if (target.tag() != null) {
            stored.put(PropertyNames.TAGS, target.tag());
        }
        if (!target.toString().equals(topic)) {
            stored.put(MqttRecords.NAME_PROPERTY, topic);
        }
        if (qos > 0) {
            stored.put(MqttRecordProperties.QOS, Integer.toString(qos));
        }
        if (isRetained) {
            stored.put(MqttRecordProperties.RETAIN, "true");
        }
        if (!clientId.isEmpty()) {
            stored.put(MqttRecordProperties.CLIENT, clientId);
        }
        return stored;
    }
}
