package io.ternmq.protocol.message;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The properties that say which MQTT client has published a message. Applications copy them into their own messages, as
 * Kafka Streams does by default, or may forge them. Such a message loses {@link #USER} when it is stored. It keeps
 * {@link #CLIENT} as ordinary data, and a flag tells it from a message of that client.
 */
public final class MqttOrigin {
    /** The client id. */
    public static final String CLIENT = "MQTT_CLIENT";

    /** The user that the client has logged in as. */
    public static final String USER = "MQTT_USER";

    private MqttOrigin() {}

    /** Returns whether the record's {@link #CLIENT} was set by an application, and not by the MQTT server. */
    public static boolean isCopied(int sysFlag) {
        return (sysFlag & (SysFlag.COPIED_MQTT_CLIENT | SysFlag.ORDERED_BY_KEY)) != 0;
    }

    /** Removes {@link #USER} from the properties and from the binary headers, and returns whether it was there. */
    public static boolean removeUser(Map<String, String> properties) {
        boolean isBinary = properties.containsKey(PropertyNames.BINARY_HEADERS)
                && BinaryFields.of(properties).headers().stream()
                        .anyMatch(header -> header.name().equals(USER));
        if (isBinary) {
            FieldEdits.replaceHeaders(properties, Set.of(USER), List.of());
        }
        return properties.remove(USER) != null || isBinary;
    }
}
