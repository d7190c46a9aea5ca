package io.ternmq.client.message;

import io.ternmq.engine.StoredMessage;
import java.util.Map;

/**
 * The data needed to reply to a received message or send it back.
 *
 * @param topic the record's topic, which may be a retry topic
 * @param position its position in the broker's log
 * @param reserved the system properties, hidden from applications
 * @param isPacked whether the body is still compressed, because it is corrupt or its codec is not on the class path
 */
public record Origin(
        String broker, String topic, int queueId, long position, Map<String, String> reserved, boolean isPacked) {

    /** Returns {@link #topic} of a received message, without decoding its properties. */
    public static String topicOf(StoredMessage message) {
        return message.decoder() instanceof EncodedDetails encoded
                ? encoded.topic()
                : ((Origin) message.origin()).topic();
    }
}
