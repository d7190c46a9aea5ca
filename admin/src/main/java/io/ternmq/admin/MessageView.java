package io.ternmq.admin;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A stored message.
 *
 * @param id the producer-assigned id, or else the offset id
 * @param offsetId the id that encodes its log position
 * @param key its keys as {@link MessageKeys} stores them; null if none
 * @param tag null if none
 * @param sent the creation time by the producer's clock
 * @param sender host and port of the producer
 * @param attempts the number of failed deliveries
 * @param bodyBytes the length of the whole body
 * @param body decompressed if possible, and truncated if requested
 * @param packed whether the body is still compressed, with an unsupported codec
 * @param broker the shard; null if there is only one
 */
@SuppressWarnings("ArrayRecordComponent")
public record MessageView(
        String id,
        String offsetId,
        @Name String topic,
        int partition,
        long offset,
        @Nullable String key,
        @Nullable String tag,
        Instant sent,
        Instant stored,
        String sender,
        int attempts,
        Map<String, String> properties,
        int bodyBytes,
        byte[] body,
        boolean packed,
        @Nullable String broker,
        @Nullable Integer partitionNumber)
        implements InPartition {

    /** For a queue with one shard. */
    public MessageView(
            String id,
            String offsetId,
            String topic,
            int partition,
            long offset,
            @Nullable String key,
            @Nullable String tag,
            Instant sent,
            Instant stored,
            String sender,
            int attempts,
            Map<String, String> properties,
            int bodyBytes,
            byte[] body,
            boolean packed,
            @Nullable String broker) {
        this(
                id,
                offsetId,
                topic,
                partition,
                offset,
                key,
                tag,
                sent,
                stored,
                sender,
                attempts,
                properties,
                bodyBytes,
                body,
                packed,
                broker,
                partition);
    }

    public List<String> keys() {
        return MessageKeys.split(key);
    }

    /** Returns this message with at most that many bytes of its body. */
    public MessageView truncatedTo(int bytesMax) {
        return body.length <= bytesMax
                ? this
                : new MessageView(
                        id,
                        offsetId,
                        topic,
                        partition,
                        offset,
                        key,
                        tag,
                        sent,
                        stored,
                        sender,
                        attempts,
                        properties,
                        bodyBytes,
                        Arrays.copyOf(body, bytesMax),
                        packed,
                        broker,
                        partitionNumber);
    }
}
