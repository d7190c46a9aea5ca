package io.ternmq.schedule.legacy;

import io.ternmq.protocol.message.MessageProperties;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/** Encodes a string map for storage, in the format of message properties. */
final class TextFields {
    private TextFields() {}

    static String format(Map<String, String> fields) {
        return new String(MessageProperties.format(fields), StandardCharsets.UTF_8);
    }

    static Map<String, String> parse(String text) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (String entry : text.split("\u0002", -1)) {
            int separator = entry.indexOf('\u0001');
            if (separator > 0) {
                fields.put(entry.substring(0, separator), entry.substring(separator + 1));
            }
        }
        return fields;
    }
}
