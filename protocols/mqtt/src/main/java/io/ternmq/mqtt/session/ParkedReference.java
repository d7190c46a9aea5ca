package io.ternmq.mqtt.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.mqtt.topic.FilterSketch;
import io.ternmq.protocol.naming.Names;
import java.nio.ByteBuffer;

/**
 * A reference to a message for parked sessions. It is stored once, in {@link #TOPIC}, however many sessions subscribe.
 * The key index finds it by each filter that matched.
 * <pre>
 *   message location 8 | topic id 4 | QoS 1 | RETAIN 1 | MQTT topic name, NUL, publisher's client id
 * </pre>
 *
 * @param publisher empty for another protocol
 */
record ParkedReference(long location, int topicId, int qos, boolean isRetained, String name, String publisher) {
    static final String TOPIC = Names.MQTT_PARKED_TOPIC;

    /** The single index key used for a message that matches too many filters. Every parked session looks it up. */
    static final long ANY_KEY = FilterSketch.key("#/#");

    private static final int TEXT_INDEX = Long.BYTES + Integer.BYTES + 2;

    static ParkedReference of(ApplicationMessage message, int topicId) {
        return new ParkedReference(
                message.location(), topicId, message.qos(), message.isRetained(), message.topic(), message.publisher());
    }

    byte[] encode() {
        byte[] text = (name + '\0' + publisher).getBytes(UTF_8);
        return ByteBuffer.allocate(TEXT_INDEX + text.length)
                .putLong(location)
                .putInt(topicId)
                .put((byte) qos)
                .put((byte) (isRetained ? 1 : 0))
                .put(text)
                .array();
    }

    static ParkedReference decode(byte[] bytes) {
        ByteBuffer fields = ByteBuffer.wrap(bytes);
        String text = new String(bytes, TEXT_INDEX, bytes.length - TEXT_INDEX, UTF_8);
        int end = text.indexOf('\0');
        return new ParkedReference(
                fields.getLong(),
                fields.getInt(),
                fields.get(),
                fields.get() != 0,
                text.substring(0, end),
                text.substring(end + 1));
    }
}
