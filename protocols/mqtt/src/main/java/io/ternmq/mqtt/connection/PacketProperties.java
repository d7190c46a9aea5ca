package io.ternmq.mqtt.connection;

import io.ternmq.mqtt.message.PublishProperties;
import io.ternmq.protocol.mqtt.TopicName;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The MQTT 5 properties of one packet, or of a will. */
record PacketProperties(Map<PacketProperty, Object> values, List<Map.Entry<String, String>> userProperties) {
    static final PacketProperties NONE = new PacketProperties(Map.of(), List.of());

    /**
     * Reads the property length and the properties.
     *
     * @throws PacketRejection if a property is not allowed, invalid or repeated
     */
    static PacketProperties read(PacketInput packet, Set<PacketProperty> allowed) {
        int length = packet.variableInteger("property length", true);
        if (length == 0) {
            return NONE;
        }
        PacketInput in = packet.part(length, "properties");
        Map<PacketProperty, Object> values = new EnumMap<>(PacketProperty.class);
        List<Map.Entry<String, String>> userProperties = new ArrayList<>();
        while (in.hasMore()) {
            PacketProperty property = find(in.oneByte("property"), allowed);
            if (property == PacketProperty.USER_PROPERTY) {
                userProperties.add(Map.entry(in.text(property.label()), in.text(property.label())));
            } else if (values.put(property, property.read(in)) != null) {
                throw PacketRejection.protocolError(property.label() + ": repeated (expected: at most once)");
            }
        }
        return new PacketProperties(values, userProperties);
    }

    private static PacketProperty find(int id, Set<PacketProperty> allowed) {
        for (PacketProperty property : allowed) {
            if (property.id() == id) {
                return property;
            }
        }
        throw PacketRejection.malformed("property: " + id + " (expected: one that is defined for this packet)");
    }

    boolean has(PacketProperty property) {
        return values.containsKey(property);
    }

    long number(PacketProperty property, long absent) {
        return values.get(property) instanceof Long number ? number : absent;
    }

    @Nullable
    String text(PacketProperty property) {
        return (String) values.get(property);
    }

    /** Returns those properties that subscribers receive with a message. */
    PublishProperties forSubscribers() {
        if (values.isEmpty() && userProperties.isEmpty()) {
            return PublishProperties.NONE;
        }
        String responseTopic = text(PacketProperty.RESPONSE_TOPIC);
        if (responseTopic != null && !PublishProperties.isResponseTopic(responseTopic)) {
            throw PacketRejection.protocolError(
                    "response topic: '" + TopicName.printable(responseTopic) + "' (expected: a name without + and #)");
        }
        return new PublishProperties(
                (int) number(PacketProperty.PAYLOAD_FORMAT, PublishProperties.ABSENT),
                number(PacketProperty.MESSAGE_EXPIRY, PublishProperties.ABSENT),
                text(PacketProperty.CONTENT_TYPE),
                responseTopic,
                (byte[]) values.get(PacketProperty.CORRELATION_DATA),
                userProperties);
    }
}
