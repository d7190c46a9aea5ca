package io.ternmq.broker.admin;

import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.protocol.filter.BadFilterException;
import io.ternmq.protocol.filter.RecordMatcher;
import io.ternmq.protocol.filter.SqlFilter;
import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.BodyDecompression;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.SysFlag;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.FormerPosition;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Copies and filters stored records for admin requests. */
public final class MessageViews {
    private MessageViews() {}

    /** Copies a validated record, truncating its body to {@code bodyBytesMax}. */
    static MessageView of(MessageRecord record, int bodyBytesMax, ShardAccess shard) {
        String topic = record.topic();
        return of(
                record,
                origin(record, topic, shard),
                topic,
                bodyBytesMax,
                shard.label(),
                shard.partitionNumber(topic, record.queueId()));
    }

    /** Copies a record as a consumer sees it: the body is complete, and a retry message shows its original topic. */
    public static MessageView delivered(
            MessageRecord record, @Nullable String broker, @Nullable Integer partitionNumber) {
        String topic = record.topic();
        String original = Names.isRetryTopic(topic) ? record.property(PropertyNames.RETRY_TOPIC) : null;
        return of(
                record,
                OffsetMessageId.positionOf(record),
                original == null ? topic : original,
                Integer.MAX_VALUE,
                broker,
                original == null ? partitionNumber : null);
    }

    static String offsetId(MessageRecord record, ShardAccess shard) {
        return new OffsetMessageId(record.storeHost(), origin(record, record.topic(), shard)).encode();
    }

    /** Returns the position for the message's offset id, which must not change when the record is moved. */
    private static long origin(MessageRecord record, String name, ShardAccess shard) {
        Topic topic = shard.broker().catalog().topic(name);
        return topic == null || !topic.hasQueue(record.queueId())
                ? record.position()
                : FormerPosition.origin(shard.reader(), shard.queues(), topic.queueNo(record.queueId()), record);
    }

    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    private static MessageView of(
            MessageRecord record,
            long origin,
            String topic,
            int bodyBytesMax,
            @Nullable String broker,
            @Nullable Integer partitionNumber) {
        Map<String, String> properties = new LinkedHashMap<>();
        record.forEachProperty(properties::put);
        properties.remove(PropertyNames.PAYER); // a right to the message is no right to know its sender
        String offsetId = new OffsetMessageId(record.storeHost(), origin).encode();
        byte[] stored = record.body();
        byte[] body = BodyDecompression.decompress(record.sysFlag(), stored);
        boolean isPacked = (record.sysFlag() & SysFlag.COMPRESSED) != 0 && body == stored;
        return new MessageView(
                properties.getOrDefault(PropertyNames.UNIQUE_KEY, offsetId),
                offsetId,
                topic,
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
                body.length <= bodyBytesMax ? body : Arrays.copyOf(body, Math.max(0, bodyBytesMax)),
                isPacked,
                broker,
                partitionNumber);
    }

    /** Compiles the filter for use by one thread. Throws if the SQL expression is invalid. */
    static Predicate<MessageRecord> compile(MessageQuery.Filter filter) {
        String tag = filter.tag();
        String key = filter.key();
        try {
            RecordMatcher matcher = filter.sql() == null
                    ? null
                    : SqlFilter.compile(filter.sql()).matcher();
            String bytes = filter.text() == null
                    ? null
                    : new String(filter.text().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
            return record -> (tag == null || tag.equals(record.property(PropertyNames.TAGS)))
                    && (key == null || hasKey(record, key))
                    && (matcher == null || matches(matcher, record))
                    && (bytes == null || body(record).contains(bytes));
        } catch (BadFilterException invalid) {
            throw AdminErrors.illegal("sql: " + invalid.getMessage());
        }
    }

    private static boolean hasKey(MessageRecord record, String key) {
        return MessageKeys.split(record.property(PropertyNames.KEYS)).contains(key)
                || key.equals(BinaryFields.storedKey(record::property));
    }

    private static boolean matches(RecordMatcher matcher, MessageRecord record) {
        return matcher.matches(record.buffer(), record.recordIndex(), record.totalSize());
    }

    private static String body(MessageRecord record) {
        byte[] body = BodyDecompression.decompress(record.sysFlag(), record.body());
        return new String(body, StandardCharsets.ISO_8859_1);
    }
}
