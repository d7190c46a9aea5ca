package io.ternmq.protocol.message;

import io.ternmq.admin.MessageKeys;
import java.util.Map;
import java.util.Objects;
import org.agrona.DirectBuffer;

/** Finds the key within which lease consumers keep a message's order. It is empty if the message has none. */
public final class OrderingKey {
    private static final String OF_JOB = "job";

    private OrderingKey() {}

    public static String of(MessageRecord record) {
        return of(record.sysFlag(), record.buffer(), record.propertiesIndex(), record.propertiesLength());
    }

    public static String of(int sysFlag, DirectBuffer properties, int index, int length) {
        if ((sysFlag & SysFlag.ORDERED_BY_KEY) == 0) {
            PropertyScanner scanner = new PropertyScanner().wrap(properties, index, length);
            String explicit = null;
            boolean isMarked = false;
            while (scanner.next()) {
                explicit = scanner.nameIs(PropertyNames.SHARDING_KEY) ? scanner.value() : explicit;
                isMarked |= scanner.nameIs(PropertyNames.ORDERED_BY_KEY);
            }
            if (explicit != null || !isMarked) {
                return Objects.requireNonNullElse(explicit, "");
            }
        }
        String text = MessageProperties.find(properties, index, length, PropertyNames.KEYS);
        return text != null
                ? MessageKeys.unescape(text)
                : Objects.requireNonNullElse(
                        MessageProperties.find(properties, index, length, PropertyNames.BINARY_KEY), "");
    }

    /** Like {@link #of(MessageRecord)}, for properties that {@link #keepIn} has completed. */
    public static String of(Map<String, String> properties) {
        String explicit = properties.get(PropertyNames.SHARDING_KEY);
        if (explicit != null || !properties.containsKey(PropertyNames.ORDERED_BY_KEY)) {
            return Objects.requireNonNullElse(explicit, "");
        }
        String text = properties.get(PropertyNames.KEYS);
        return text != null ? MessageKeys.unescape(text) : properties.getOrDefault(PropertyNames.BINARY_KEY, "");
    }

    /**
     * Orders a keyed job by its message key, unless it has an ordering key. That is stored with the job and not derived
     * when it is read, because every version must find a parked message under the same key.
     */
    public static void markJob(Map<String, String> properties) {
        if (properties.containsKey(PropertyNames.SHARDING_KEY)) {
            properties.remove(PropertyNames.ORDERED_BY_KEY, OF_JOB);
        } else if (properties.containsKey(PropertyNames.JOB_KEY)) {
            properties.put(PropertyNames.ORDERED_BY_KEY, OF_JOB);
        }
    }

    /** Returns whether a client has sent the message as the copy of a Kafka producer's record. */
    public static boolean isCopyOfKafkaRecord(Map<String, String> properties) {
        return properties.containsKey(PropertyNames.ORDERED_BY_KEY) && !isMarkedJob(properties);
    }

    /** Returns whether {@link #markJob} has marked the message, or the job that it is a copy of. */
    public static boolean isMarkedJob(Map<String, String> properties) {
        return OF_JOB.equals(properties.get(PropertyNames.ORDERED_BY_KEY));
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
