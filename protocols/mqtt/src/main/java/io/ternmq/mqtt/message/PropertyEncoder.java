package io.ternmq.mqtt.message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.MqttProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringPair;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Encodes the properties of a PUBLISH packet that are the same for all subscribers (MQTT 5, section 2.2.2). */
final class PropertyEncoder {
    private static final byte[] NONE = {};

    private PropertyEncoder() {}

    /** Returns the properties in wire format, without the length prefix. */
    static byte[] encode(List<MqttProperty<?>> properties) {
        if (properties.isEmpty()) {
            return NONE;
        }
        ByteBuf out = Unpooled.buffer();
        try {
            properties.forEach(property -> encode(property, out));
            return ByteBufUtil.getBytes(out);
        } finally {
            out.release();
        }
    }

    private static void encode(MqttProperty<?> property, ByteBuf out) {
        out.writeByte(property.propertyId());
        if (property.value() instanceof StringPair pair) {
            write(pair.key.getBytes(StandardCharsets.UTF_8), out);
            write(pair.value.getBytes(StandardCharsets.UTF_8), out);
        } else if (property.value() instanceof String text) {
            write(text.getBytes(StandardCharsets.UTF_8), out);
        } else if (property.value() instanceof byte[] bytes) {
            write(bytes, out);
        } else if (property.propertyId() == MqttProperties.PAYLOAD_FORMAT_INDICATOR) {
            out.writeByte((Integer) property.value());
        } else {
            throw new IllegalArgumentException(
                    "property: " + property.propertyId() + " (expected: one that is stored with a message)");
        }
    }

    private static void write(byte[] bytes, ByteBuf out) {
        out.writeShort(bytes.length).writeBytes(bytes);
    }
}
