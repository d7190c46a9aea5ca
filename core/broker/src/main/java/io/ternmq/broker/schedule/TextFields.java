package io.ternmq.broker.schedule;

import io.ternmq.protocol.message.MessageProperties;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/** Encodes a string map as a setting value, in the format of message properties. */
final class TextFields {
    private TextFields() {}

    static String format(Map<String, String> fields) {
        return new String(MessageProperties.format(fields), StandardCharsets.UTF_8);
    }

    static Map<String, String> parse(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return MessageProperties.parse(new UnsafeBuffer(bytes), 0, bytes.length);
    }
}
