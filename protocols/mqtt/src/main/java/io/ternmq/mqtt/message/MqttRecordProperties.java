package io.ternmq.mqtt.message;

import io.ternmq.protocol.message.MqttOrigin;
import io.ternmq.protocol.message.ReservedProperties;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Converts between MQTT properties and record properties. User properties map to ordinary ones that all protocols see.
 * If that loses information (duplicate names, empty values or reserved names), {@link #USER} also holds the full list,
 * form-encoded.
 */
final class MqttRecordProperties {
    static final String PREFIX = "MQTT_";
    /** The publisher's QoS; absent for 0. */
    static final String QOS = PREFIX + "QOS";

    static final String CLIENT = MqttOrigin.CLIENT;
    /** Present if the RETAIN flag was set. With it, a sender of another protocol asks to retain its message. */
    static final String RETAIN = PREFIX + "RETAIN";

    /** The value of {@link #RETAIN} that stands for an empty payload, which RocketMQ's clients cannot send. */
    static final String CLEAR = "clear";
    /** The Message Expiry Interval in seconds. */
    static final String EXPIRY = PREFIX + "EXPIRY";

    private static final String FORMAT = PREFIX + "PAYLOAD_FORMAT";
    private static final String CONTENT_TYPE = PREFIX + "CONTENT_TYPE";
    private static final String RESPONSE_TOPIC = PREFIX + "RESPONSE_TOPIC";
    private static final String CORRELATION = PREFIX + "CORRELATION_DATA";
    private static final String USER = PREFIX + "USER_PROPERTIES";

    /** A name suffix that marks a form-encoded value. A value is encoded if it is empty or contains a separator. */
    private static final String ESCAPED = "_ESCAPED";

    private static final long EXPIRY_S_MAX = 0xFFFF_FFFFL;
    static final char ENTRY_SEPARATOR = 2;

    private MqttRecordProperties() {}

    /** Adds a message's MQTT properties to the record properties. */
    static void store(PublishProperties source, Map<String, String> stored) {
        if (source.payloadFormat() != PublishProperties.ABSENT) {
            stored.put(FORMAT, Integer.toString(source.payloadFormat()));
        }
        if (source.expiryS() != PublishProperties.ABSENT) {
            stored.put(EXPIRY, Long.toString(source.expiryS()));
        }
        byte[] correlation = source.correlationData();
        putText(CONTENT_TYPE, source.contentType(), stored);
        putText(RESPONSE_TOPIC, source.responseTopic(), stored);
        putText(CORRELATION, correlation == null ? null : Base64.getEncoder().encodeToString(correlation), stored);
        if (!source.userProperties().isEmpty()) {
            storeUserProperties(source.userProperties(), stored);
        }
    }

    private static void storeUserProperties(List<Map.Entry<String, String>> pairs, Map<String, String> stored) {
        Set<String> names = new HashSet<>();
        boolean isLossless = true;
        for (Map.Entry<String, String> pair : pairs) {
            String name = pair.getKey();
            boolean isMapped = names.add(name) && isUserProperty(name) && isText(name) && isText(pair.getValue());
            if (isMapped) {
                stored.put(name, pair.getValue());
            }
            isLossless &= isMapped;
        }
        if (!isLossless) {
            stored.put(USER, toForm(pairs));
        }
    }

    private static boolean isUserProperty(String name) {
        return !name.startsWith(PREFIX) && !ReservedProperties.contains(name);
    }

    private static boolean isText(String text) {
        return !text.isEmpty() && text.chars().noneMatch(c -> c <= ENTRY_SEPARATOR);
    }

    private static void putText(String name, @Nullable String text, Map<String, String> stored) {
        if (text != null && isText(text)) {
            stored.put(name, text);
        } else if (text != null) {
            stored.put(name + ESCAPED, toForm(List.of(Map.entry("", text))));
        }
    }

    /** Returns the MQTT 5 properties of a record. Tolerates invalid values, because any client can set them. */
    static PublishProperties restore(Map<String, String> stored) {
        String format = stored.get(FORMAT);
        String expiry = stored.get(EXPIRY);
        String responseTopic = text(stored.get(RESPONSE_TOPIC), stored.get(RESPONSE_TOPIC + ESCAPED));
        String correlation = text(stored.get(CORRELATION), stored.get(CORRELATION + ESCAPED));
        return new PublishProperties(
                "0".equals(format) || "1".equals(format) ? Integer.parseInt(format) : PublishProperties.ABSENT,
                expiry == null ? PublishProperties.ABSENT : number(expiry, EXPIRY_S_MAX),
                text(stored.get(CONTENT_TYPE), stored.get(CONTENT_TYPE + ESCAPED)),
                responseTopic != null && PublishProperties.isResponseTopic(responseTopic) ? responseTopic : null,
                correlation == null ? null : bytes(correlation),
                userProperties(stored));
    }

    /** Returns a stored number, clamped to 0..max: 0 if it is missing, and the maximum if it is invalid. */
    static long number(@Nullable String text, long max) {
        try {
            return text == null ? 0 : Math.max(0, Math.min(max, Long.parseLong(text)));
        } catch (NumberFormatException malformed) {
            return max;
        }
    }

    private static @Nullable String text(@Nullable String plain, @Nullable String escaped) {
        return escaped == null ? plain : unescape(escaped.substring(escaped.indexOf('=') + 1));
    }

    private static byte[] bytes(String base64) {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException malformed) {
            return base64.getBytes(StandardCharsets.UTF_8);
        }
    }

    private static List<Map.Entry<String, String>> userProperties(Map<String, String> stored) {
        String form = stored.get(USER);
        if (form != null) {
            return fromForm(form);
        }
        List<Map.Entry<String, String>> pairs = new ArrayList<>();
        stored.forEach((name, value) -> {
            if (isUserProperty(name)) {
                pairs.add(Map.entry(name, value));
            }
        });
        return pairs;
    }

    static String toForm(Collection<Map.Entry<String, String>> pairs) {
        StringJoiner form = new StringJoiner("&");
        pairs.forEach(pair -> form.add(URLEncoder.encode(pair.getKey(), StandardCharsets.UTF_8)
                + '='
                + URLEncoder.encode(pair.getValue(), StandardCharsets.UTF_8)));
        return form.toString();
    }

    static List<Map.Entry<String, String>> fromForm(String form) {
        List<Map.Entry<String, String>> pairs = new ArrayList<>();
        for (String pair : form.split("&", -1)) {
            int equals = pair.indexOf('=');
            if (equals >= 0) {
                pairs.add(Map.entry(unescape(pair.substring(0, equals)), unescape(pair.substring(equals + 1))));
            }
        }
        return pairs;
    }

    private static String unescape(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException malformed) {
            return text;
        }
    }
}
