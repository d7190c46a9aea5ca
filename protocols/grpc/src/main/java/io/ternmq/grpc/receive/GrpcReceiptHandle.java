package io.ternmq.grpc.receive;

import io.ternmq.protocol.receive.LeaseHandle;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a received message. Opaque to clients:
 * <pre>
 *   mark.queueId.offset.popTimeMs       numbers in base 36
 * </pre>
 *
 * @param isOfRetryTopic whether the queue belongs to the group's retry topic
 * @param popTimeMs when the message was delivered or its deadline last changed
 */
record GrpcReceiptHandle(boolean isOfRetryTopic, int queueId, long offset, long popTimeMs) {
    private static final int RADIX = 36;
    private static final int PARTS = 4;
    private static final String OF_TOPIC = "t";
    private static final String OF_RETRY_TOPIC = "r";
    private static final int CHARS_MAX = 64;

    String encode() {
        return (isOfRetryTopic ? OF_RETRY_TOPIC : OF_TOPIC)
                + '.'
                + Integer.toString(queueId, RADIX)
                + '.'
                + Long.toString(offset, RADIX)
                + '.'
                + Long.toString(popTimeMs, RADIX);
    }

    /** Returns the parsed handle, or null if the text is malformed. */
    static @Nullable GrpcReceiptHandle decode(String text) {
        String[] parts = text.length() > CHARS_MAX ? new String[0] : text.split("\\.", -1);
        if (parts.length != PARTS || !(parts[0].equals(OF_TOPIC) || parts[0].equals(OF_RETRY_TOPIC))) {
            return null;
        }
        try {
            return new GrpcReceiptHandle(
                    parts[0].equals(OF_RETRY_TOPIC),
                    Integer.parseInt(parts[1], RADIX),
                    Long.parseLong(parts[2], RADIX),
                    Long.parseLong(parts[3], RADIX));
        } catch (NumberFormatException e) {
            return null;
        }
    }

    LeaseHandle lease(String group, String topic) {
        String storedTopic = LeaseHandle.storedTopic(group, topic, isOfRetryTopic);
        return LeaseHandle.of(group, storedTopic, queueId, popTimeMs, offset);
    }
}
