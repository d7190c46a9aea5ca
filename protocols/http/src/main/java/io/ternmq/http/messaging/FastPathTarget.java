package io.ternmq.http.messaging;

import io.ternmq.admin.NameEscaping;
import io.ternmq.http.call.HttpCall;
import io.ternmq.node.messaging.Profile;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.send.SendTarget;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The parsed URI of a send that needs no URL decoding.
 *
 * @param name the topic as the URI has it
 * @param queue has the stored name of the topic
 * @param properties the message properties in record format; must not be modified
 */
record FastPathTarget(String uri, String name, SendTarget queue, DirectBuffer properties, boolean hasKey) {
    private static final String BEFORE_TOPIC = HttpCall.BASE + "/topics/";
    private static final String AFTER_TOPIC = "/messages";
    private static final Map<String, String> PROPERTIES = Map.of("key", PropertyNames.KEYS, "tag", PropertyNames.TAGS);

    /** Returns null if the URI is not a send, or has parameters other than key and tag. */
    static @Nullable FastPathTarget of(String uri) {
        int query = uri.indexOf('?');
        int end = query < 0 ? uri.length() : query;
        int topicEnd = end - AFTER_TOPIC.length();
        if (topicEnd <= BEFORE_TOPIC.length()
                || !uri.startsWith(BEFORE_TOPIC)
                || !uri.startsWith(AFTER_TOPIC, topicEnd)
                || !isPlain(uri, BEFORE_TOPIC.length(), topicEnd)) {
            return null;
        }
        String name = uri.substring(BEFORE_TOPIC.length(), topicEnd);
        Map<String, String> properties = query < 0 ? Map.of() : properties(uri.substring(query + 1));
        return properties == null
                ? null
                : new FastPathTarget(
                        uri,
                        name,
                        new SendTarget.AnyQueue(NameEscaping.escape(name), Profile.NEW_TOPIC, 0),
                        new UnsafeBuffer(MessageProperties.format(properties)),
                        properties.containsKey(PropertyNames.KEYS));
    }

    String topic() {
        return queue.topic();
    }

    private static @Nullable Map<String, String> properties(String query) {
        Map<String, String> properties = new LinkedHashMap<>();
        for (String part : query.split("&", -1)) {
            int equals = part.indexOf('=');
            String name = equals < 0 ? null : PROPERTIES.get(part.substring(0, equals));
            if (name == null
                    || !isPlain(part, equals + 1, part.length())
                    || properties.put(name, part.substring(equals + 1)) != null) {
                return null;
            }
        }
        return properties;
    }

    /** Returns whether the range is non-empty and has only characters that need no escaping in URLs. A leading dot could be a relative path segment. */
    private static boolean isPlain(String text, int begin, int end) {
        for (int i = begin; i < end; i++) {
            char c = text.charAt(i);
            boolean isPlain = (c >= 'a' && c <= 'z')
                    || (c >= 'A' && c <= 'Z')
                    || (c >= '0' && c <= '9')
                    || c == '-'
                    || c == '_'
                    || (c == '.' && i > begin);
            if (!isPlain) {
                return false;
            }
        }
        return begin < end;
    }
}
