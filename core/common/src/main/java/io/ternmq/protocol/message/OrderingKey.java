package io.ternmq.protocol.message;

import io.ternmq.admin.MessageKeys;
import java.util.Map;
import java.util.Objects;
import org.agrona.DirectBuffer;

/** Finds the key within which ordered consumers keep a message's order. It is empty if the message has none. */
public final class OrderingKey {
    private OrderingKey() {}

    public static String of(MessageRecord record) {
        return of(record.sysFlag(), record.buffer(), record.propertiesIndex(), record.propertiesLength());
    }

    public static String of(int sysFlag, DirectBuffer properties, int index, int length) {
        if ((sysFlag & SysFlag.ORDERED_BY_KEY) == 0) {
            String explicit = MessageProperties.find(properties, index, length, PropertyNames.SHARDING_KEY);
            if (explicit != null
                    || MessageProperties.find(properties, index, length, PropertyNames.ORDERED_BY_KEY) == null) {
                return Objects.requireNonNullElse(explicit, "");
            }
        }
        String text = MessageProperties.find(properties, index, length, PropertyNames.KEYS);
        return text != null
                ? MessageKeys.unescape(text)
                : Objects.requireNonNullElse(
                        MessageProperties.find(properties, index, length, PropertyNames.BINARY_KEY), "");
    }

    /** Adds to a received message's system properties what a copy needs to keep its ordering key. */
    public static void keepIn(Map<String, String> reserved, int sysFlag) {
        if ((sysFlag & SysFlag.ORDERED_BY_KEY) != 0) {
            reserved.put(PropertyNames.ORDERED_BY_KEY, "true");
        }
    }

    /** Returns whether a property is the one that {@link #keepIn} adds. */
    public static boolean isMarker(String property) {
        return property.equals(PropertyNames.ORDERED_BY_KEY);
    }
}
