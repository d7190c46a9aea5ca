package io.ternmq.mqtt.message;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The MQTT 5 properties that travel with a message from its publisher to its subscribers.
 *
 * @param payloadFormat the Payload Format Indicator: 0, 1 or {@link #ABSENT}
 * @param expiryS the Message Expiry Interval in seconds, or {@link #ABSENT}
 * @param correlationData must not be modified afterwards
 * @param userProperties in order; names may repeat
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
public record PublishProperties(
        int payloadFormat,
        long expiryS,
        @Nullable String contentType,
        @Nullable String responseTopic,
        byte @Nullable [] correlationData,
        List<Map.Entry<String, String>> userProperties) {
    /** The value of a number that the publisher did not set. */
    public static final int ABSENT = -1;

    public static final PublishProperties NONE = new PublishProperties(ABSENT, ABSENT, null, null, null, List.of());

    private static final int PROPERTY_HEAP_BYTES = 128;

    public static boolean isResponseTopic(String text) {
        return text.indexOf('+') < 0 && text.indexOf('#') < 0;
    }

    boolean isEmpty() {
        return payloadFormat == ABSENT
                && expiryS == ABSENT
                && contentType == null
                && responseTopic == null
                && correlationData == null
                && userProperties.isEmpty();
    }

    long heapBytes() {
        long bytes = heapBytes(contentType)
                + heapBytes(responseTopic)
                + (correlationData == null ? 0 : correlationData.length);
        for (Map.Entry<String, String> pair : userProperties) {
            bytes += heapBytes(pair.getKey()) + heapBytes(pair.getValue());
        }
        return bytes;
    }

    private static long heapBytes(@Nullable String text) {
        return text == null ? 0 : PROPERTY_HEAP_BYTES + (long) Character.BYTES * text.length();
    }
}
