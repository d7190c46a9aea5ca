package io.ternmq.mqtt.message;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.BinaryProperty;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.MqttProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringPair;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.ternmq.protocol.message.ReservedProperties;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
    /** The publisher's client id. */
    static final String CLIENT = PREFIX + "CLIENT";
    /** Present if the RETAIN flag was set. */
    static final String RETAIN = PREFIX + "RETAIN";
    /** The Message Expiry Interval in seconds. */
    static final String EXPIRY = PREFIX + "EXPIRY";

    private static final String FORMAT = PREFIX + "PAYLOAD_FORMAT";
    private static final String CONTENT_TYPE = PREFIX + "CONTENT_TYPE";
    private static final String RESPONSE_TOPIC = PREFIX + "RESPONSE_TOPIC";
    private static final String CORRELATION = PREFIX + "CORRELATION_DATA";
    private static final String USER = PREFIX + "USER_PROPERTIES";
    private static final char ENTRY_SEPARATOR = 2;

    private MqttRecordProperties() {}

    /** Adds a message's MQTT properties to the record properties. */
    static void store(MqttProperties source, Map<String, String> stored) {
        putNumber(source, MqttProperties.PAYLOAD_FORMAT_INDICATOR, FORMAT, stored);
        putNumber(source, MqttProperties.PUBLICATION_EXPIRY_INTERVAL, EXPIRY, stored);
        putText(source, MqttProperties.CONTENT_TYPE, CONTENT_TYPE, stored);
        putText(source, MqttProperties.RESPONSE_TOPIC, RESPONSE_TOPIC, stored);
        if (source.getProperty(MqttProperties.CORRELATION_DATA) instanceof BinaryProperty data
                && data.value().length > 0) {
            stored.put(CORRELATION, Base64.getEncoder().encodeToString(data.value()));
        }
        List<StringPair> pairs = userProperties(source);
        if (!pairs.isEmpty()) {
            storeUserProperties(pairs, stored);
        }
    }

    @SuppressWarnings("unchecked") // Netty's codec decodes user properties as a list of pairs.
    static List<StringPair> userProperties(MqttProperties source) {
        MqttProperty<?> user = source.getProperty(MqttProperties.USER_PROPERTY);
        return user == null ? List.of() : (List<StringPair>) user.value();
    }

    private static void storeUserProperties(List<StringPair> pairs, Map<String, String> stored) {
        Set<String> names = new HashSet<>();
        boolean isLossless = true;
        for (StringPair pair : pairs) {
            boolean isMapped =
                    names.add(pair.key) && isUserProperty(pair.key) && isText(pair.key) && isText(pair.value);
            if (isMapped) {
                stored.put(pair.key, pair.value);
            }
            isLossless &= isMapped;
        }
        if (!isLossless) {
            StringBuilder form = new StringBuilder();
            for (StringPair pair : pairs) {
                form.append(form.isEmpty() ? "" : "&")
                        .append(URLEncoder.encode(pair.key, StandardCharsets.UTF_8))
                        .append('=')
                        .append(URLEncoder.encode(pair.value, StandardCharsets.UTF_8));
            }
            stored.put(USER, form.toString());
        }
    }

    private static boolean isUserProperty(String name) {
        return !name.startsWith(PREFIX) && !ReservedProperties.contains(name);
    }

    private static boolean isText(String text) {
        return !text.isEmpty() && text.chars().noneMatch(c -> c <= ENTRY_SEPARATOR);
    }

    private static void putNumber(MqttProperties source, int id, String name, Map<String, String> stored) {
        if (source.getProperty(id) instanceof IntegerProperty number) {
            stored.put(name, Integer.toUnsignedString(number.value()));
        }
    }

    private static void putText(MqttProperties source, int id, String name, Map<String, String> stored) {
        if (source.getProperty(id) instanceof StringProperty text && isText(text.value())) {
            stored.put(name, text.value());
        }
    }

    /** Returns the MQTT 5 properties that are the same for all subscribers. */
    static List<MqttProperty<?>> restore(Map<String, String> stored) {
        List<MqttProperty<?>> all = new ArrayList<>();
        if ("1".equals(stored.get(FORMAT))) {
            all.add(new IntegerProperty(MqttProperties.PAYLOAD_FORMAT_INDICATOR, 1));
        }
        addText(MqttProperties.CONTENT_TYPE, stored.get(CONTENT_TYPE), all);
        addText(MqttProperties.RESPONSE_TOPIC, stored.get(RESPONSE_TOPIC), all);
        String correlation = stored.get(CORRELATION);
        if (correlation != null) {
            all.add(new BinaryProperty(MqttProperties.CORRELATION_DATA, bytes(correlation)));
        }
        for (StringPair pair : userProperties(stored)) {
            all.add(new MqttProperties.UserProperty(pair.key, pair.value));
        }
        return all;
    }

    private static void addText(int id, @Nullable String value, List<MqttProperty<?>> all) {
        if (value != null) {
            all.add(new StringProperty(id, value));
        }
    }

    /** Tolerates invalid Base64, because any client can set the property. */
    private static byte[] bytes(String base64) {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException malformed) {
            return base64.getBytes(StandardCharsets.UTF_8);
        }
    }

    private static List<StringPair> userProperties(Map<String, String> stored) {
        List<StringPair> pairs = new ArrayList<>();
        String form = stored.get(USER);
        if (form == null) {
            stored.forEach((name, value) -> {
                if (isUserProperty(name)) {
                    pairs.add(new StringPair(name, value));
                }
            });
            return pairs;
        }
        for (String pair : form.split("&", -1)) {
            int equals = pair.indexOf('=');
            if (equals >= 0) {
                pairs.add(new StringPair(unescape(pair.substring(0, equals)), unescape(pair.substring(equals + 1))));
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
