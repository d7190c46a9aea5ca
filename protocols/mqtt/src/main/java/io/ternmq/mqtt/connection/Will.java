package io.ternmq.mqtt.connection;

import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.ternmq.mqtt.message.PublishContent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Will Message, published if the client disconnects abnormally.
 *
 * @param delayS the Will Delay Interval in seconds
 */
record Will(PublishContent content, long delayS) {
    private static final int OBJECT_BYTES = 512;
    private static final int PROPERTY_BYTES = 128;

    long heapBytes() {
        long bytes = OBJECT_BYTES
                + (long) content.payload().length
                + (long) Character.BYTES * content.topic().length();
        for (MqttProperties.MqttProperty<?> property : content.properties().listAll()) {
            bytes += heapBytes(property.value());
        }
        return bytes;
    }

    private static long heapBytes(Object value) {
        if (value instanceof List<?> pairs) {
            return pairs.stream().mapToLong(Will::heapBytes).sum();
        }
        if (value instanceof MqttProperties.StringPair pair) {
            return heapBytes(pair.key) + heapBytes(pair.value);
        }
        if (value instanceof String text) {
            return PROPERTY_BYTES + (long) Character.BYTES * text.length();
        }
        return PROPERTY_BYTES + (value instanceof byte[] binary ? (long) binary.length : 0);
    }

    static @Nullable Will of(MqttConnectMessage connect) {
        if (!connect.variableHeader().isWillFlag()) {
            return null;
        }
        MqttProperties properties = connect.payload().willProperties();
        long delayS = properties.getProperty(MqttProperties.WILL_DELAY_INTERVAL) instanceof IntegerProperty delay
                ? Integer.toUnsignedLong(delay.value())
                : 0;
        byte[] payload = connect.payload().willMessageInBytes();
        return new Will(
                new PublishContent(
                        connect.payload().willTopic(),
                        payload == null ? new byte[0] : payload,
                        connect.variableHeader().willQos(),
                        connect.variableHeader().isWillRetain(),
                        properties),
                delayS);
    }
}
