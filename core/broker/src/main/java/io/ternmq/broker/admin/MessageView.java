package io.ternmq.broker.admin;

import io.ternmq.protocol.message.BodyDecompression;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.SysFlag;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A stored message.
 *
 * @param id the producer-assigned id, or else the offset id
 * @param offsetId the id that encodes its log position
 * @param key its keys, separated by spaces; null if none
 * @param tag null if none
 * @param sent the creation time by the producer's clock
 * @param stored the store time
 * @param sender host and port of the producer
 * @param attempts the number of failed deliveries
 * @param properties user and system properties
 * @param bodyBytes the length of the whole body
 * @param body decompressed if possible, and truncated if requested
 * @param packed whether the body is still compressed, with an unsupported codec
 */
@SuppressWarnings("ArrayRecordComponent")
public record MessageView(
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
        boolean packed) {

    /** Copies a validated record, truncating its body to {@code bodyBytesMax}. */
    public static MessageView of(MessageRecord record, int bodyBytesMax) {
        Map<String, String> properties = new LinkedHashMap<>();
        record.forEachProperty(properties::put);
        String offsetId = new OffsetMessageId(record.storeHost(), record.position()).encode();
        byte[] stored = record.body();
        byte[] body = BodyDecompression.decompress(record.sysFlag(), stored);
        boolean isPacked = (record.sysFlag() & SysFlag.COMPRESSED) != 0 && body == stored;
        return new MessageView(
                properties.getOrDefault(PropertyNames.UNIQUE_KEY, offsetId),
                offsetId,
                record.topic(),
                record.queueId(),
                record.queueOffset(),
                properties.get(PropertyNames.KEYS),
                properties.get(PropertyNames.TAGS),
                Instant.ofEpochMilli(record.bornTimestamp()),
                Instant.ofEpochMilli(record.storeTimestamp()),
                record.bornHost().toString(),
                record.reconsumeTimes(),
                properties,
                body.length,
                body.length <= bodyBytesMax ? body : Arrays.copyOf(body, bodyBytesMax),
                isPacked);
    }

    List<String> keys() {
        return key == null ? List.of() : List.of(key.split(" ", -1));
    }
}
