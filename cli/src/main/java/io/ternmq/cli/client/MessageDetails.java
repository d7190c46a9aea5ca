package io.ternmq.cli.client;

import io.netty.buffer.ByteBuf;
import io.ternmq.Partition;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.client.message.Bodies;
import io.ternmq.client.message.Origin;
import io.ternmq.client.message.RecordReader;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.PartitionNumbers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * A stored message with all its metadata.
 *
 * @param offsetId the id that encodes its log position
 * @param bornMs the creation time by the producer's clock, in epoch milliseconds
 * @param storedMs the store time by the server's clock, in epoch milliseconds
 * @param reconsumeTimes the number of failed deliveries
 * @param properties all user and system properties
 * @param body the body, decompressed if the codec is available
 * @param partition the partition's number in the topic; negative if it is not known
 */
@SuppressWarnings("ArrayRecordComponent") // messages are never compared, so an array component is safe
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
        int partition) {

    /** For a queue with one shard. */
    public MessageDetails(
            String topic,
            int queueId,
            long queueOffset,
            String offsetId,
            long bornMs,
            long storedMs,
            int reconsumeTimes,
            Map<String, String> properties,
            byte[] body) {
        this(topic, queueId, queueOffset, offsetId, bornMs, storedMs, reconsumeTimes, properties, body, queueId);
    }

    public static MessageDetails of(MessageView message) {
        return of(message, message.topic());
    }

    public static MessageDetails of(MessageView message, String topic) {
        return new MessageDetails(
                topic,
                message.partition(),
                message.offset(),
                message.offsetId(),
                message.sent().toEpochMilli(),
                message.stored().toEpochMilli(),
                message.attempts(),
                message.properties(),
                message.body(),
                topic.equals(message.topic()) ? NumberedPartition.numberOf(message) : NumberedPartition.UNKNOWN);
    }

    static List<MessageDetails> read(String topic, ByteBuf body, PartitionNumbers numbers) {
        return RecordReader.each(topic, body, record -> copy(record, numbers));
    }

    private static MessageDetails copy(MessageRecord record, PartitionNumbers numbers) {
        Map<String, String> properties = new LinkedHashMap<>();
        record.forEachProperty(properties::put);
        return new MessageDetails(
                record.topic(),
                record.queueId(),
                record.queueOffset(),
                new OffsetMessageId(record.storeHost(), record.position()).encode(),
                record.bornTimestamp(),
                record.storeTimestamp(),
                record.reconsumeTimes(),
                properties,
                Bodies.decompress(record.body(), record.sysFlag()),
                numbers.of(record.topic(), record.queueId()));
    }

    /** Converts a consumed message of a server. A retried message shows its original topic, not the retry topic. */
    public static MessageDetails delivered(StoredMessage message, ToIntFunction<Partition> numbers) {
        Origin origin = Origin.of(message);
        Map<String, String> properties = new LinkedHashMap<>(message.properties());
        properties.putAll(origin.reserved());
        return new MessageDetails(
                Names.isRetryTopic(origin.topic()) ? message.partition().topic() : origin.topic(),
                origin.queueId(),
                message.offset(),
                origin.offsetId(),
                message.sentAt().toEpochMilli(),
                message.storedAt().toEpochMilli(),
                message.attempt() - 1,
                properties,
                message.body(),
                origin.topic().equals(message.partition().topic())
                        ? numbers.applyAsInt(message.partition())
                        : PartitionNumbers.UNKNOWN);
    }

    /** Returns the producer-assigned unique key, or the offset id if there is none. */
    public String id() {
        return properties.getOrDefault(PropertyNames.UNIQUE_KEY, offsetId);
    }

    public String tag() {
        return properties.getOrDefault(PropertyNames.TAGS, "");
    }

    /** Returns the space-separated keys, or an empty string. */
    public String keys() {
        return properties.getOrDefault(PropertyNames.KEYS, "");
    }
}
