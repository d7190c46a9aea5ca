package io.ternmq.cli.client;

import io.netty.buffer.ByteBuf;
import io.ternmq.client.message.Bodies;
import io.ternmq.client.message.RecordReader;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.PropertyNames;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A stored message with all its metadata.
 *
 * @param offsetId the id that encodes its log position
 * @param bornMs the creation time by the producer's clock, in epoch milliseconds
 * @param storedMs the store time by the server's clock, in epoch milliseconds
 * @param reconsumeTimes the number of failed deliveries
 * @param properties all user and system properties
 * @param body the body, decompressed if the codec is available
 * @param stored the raw form, for resending it unchanged
 */
@SuppressWarnings("ArrayRecordComponent") // messages are shown, never compared
public record MessageDetails(
        String topic,
        int queueId,
        long queueOffset,
        String offsetId,
        long bornMs,
        long storedMs,
        int reconsumeTimes,
        Map<String, String> properties,
        byte[] body,
        Raw stored) {

    /**
     * A message's flags and body as stored, possibly compressed.
     *
     * @param flag the application-defined flag
     * @param sysFlag RocketMQ's system flags, including the compression bits
     */
    @SuppressWarnings("ArrayRecordComponent") // sent again, never compared
    public record Raw(int flag, int sysFlag, byte[] body) {}

    /** Decodes the messages in a response body. */
    static List<MessageDetails> read(String topic, ByteBuf body) {
        return RecordReader.each(topic, body, MessageDetails::of);
    }

    /** Copies a validated record. */
    static MessageDetails of(MessageRecord record) {
        Map<String, String> properties = new LinkedHashMap<>();
        record.forEachProperty(properties::put);
        var raw = new Raw(record.flag(), record.sysFlag(), record.body());
        return new MessageDetails(
                record.topic(),
                record.queueId(),
                record.queueOffset(),
                new OffsetMessageId(record.storeHost(), record.position()).encode(),
                record.bornTimestamp(),
                record.storeTimestamp(),
                record.reconsumeTimes(),
                properties,
                Bodies.decompress(raw.body(), raw.sysFlag()),
                raw);
    }

    /** Returns the producer-assigned unique key, or the offset id if there is none. */
    public String id() {
        return properties.getOrDefault(PropertyNames.UNIQUE_KEY, offsetId);
    }

    /** Returns the position in the broker's log, which is never reused. */
    public long position() {
        return OffsetMessageId.decode(offsetId).position();
    }

    /** Returns the tag, or an empty string. */
    public String tag() {
        return tagged().orElse("");
    }

    Optional<String> tagged() {
        return Optional.ofNullable(properties.get(PropertyNames.TAGS));
    }

    /** Returns the space-separated keys, or an empty string. */
    public String keys() {
        return properties.getOrDefault(PropertyNames.KEYS, "");
    }
}
