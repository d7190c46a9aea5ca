package io.ternmq.shard.copy;

import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordEncoder;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.SysFlag;
import io.ternmq.protocol.message.TagHash;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.KeyHashes;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/** Copies a stored message into a new record for another queue. Not thread-safe. */
public final class MessageCopier {
    /** The maximum number of indexed keys per message. */
    public static final int KEYS_MAX = KeyHashes.COUNT_MAX;

    private final MessageRecordEncoder encoder = new MessageRecordEncoder();
    private final MessageFields fields = new MessageFields();
    private final KeyHashes keyHashes = new KeyHashes();

    /**
     * The fields that differ in the copy.
     *
     * @param reconsumeTimes the number of earlier deliveries to the group
     * @param properties the complete new properties
     */
    public record Changes(String topic, int queueId, int reconsumeTimes, Map<String, String> properties) {}

    /** Returns a mutable, ordered copy of a record's properties. */
    public static Map<String, String> properties(MessageRecord record) {
        return MessageProperties.parse(record.buffer(), record.propertiesIndex(), record.propertiesLength());
    }

    /**
     * Copies the message into a new buffer.
     *
     * @throws io.ternmq.protocol.message.MalformedMessageException if the properties are too large for a record
     */
    public EncodedMessage copy(MessageRecord source, Changes changes) {
        return copy(source, changes, source.sysFlag(), 0, MessageProperties.format(changes.properties()));
    }

    /** Like {@link #copy}, with the new properties in their stored form. */
    public EncodedMessage copy(MessageRecord source, Changes changes, byte[] properties) {
        return copy(source, changes, source.sysFlag(), 0, properties);
    }

    /** Returns the committed, consumer-visible copy of the half message stored at the given position. */
    public EncodedMessage commit(MessageRecord half, Changes changes, long halfPosition) {
        int sysFlag = (half.sysFlag() & ~SysFlag.TRANSACTION_MASK) | SysFlag.TRANSACTION_COMMIT;
        return copy(half, changes, sysFlag, halfPosition, propertiesOrOriginal(half, changes));
    }

    /**
     * Like {@link #copy}, but keeps the original properties if the new ones are too large, because the shard must be
     * able to process every message.
     */
    public EncodedMessage copyWithFallback(MessageRecord source, Changes changes) {
        return copy(source, changes, source.sysFlag(), 0, propertiesOrOriginal(source, changes));
    }

    private static byte[] propertiesOrOriginal(MessageRecord source, Changes changes) {
        byte[] properties = MessageProperties.format(changes.properties());
        if (properties.length > source.propertiesBytesMax()) {
            properties = new byte[source.propertiesLength()];
            source.buffer().getBytes(source.propertiesIndex(), properties);
        }
        return properties;
    }

    private EncodedMessage copy(
            MessageRecord source, Changes changes, int sysFlag, long preparedPosition, byte[] properties) {
        // A retry or a dead letter keeps the time at which its original was appended.
        boolean keepsTime = Names.isRetryTopic(changes.topic()) || Names.isDeadLetterTopic(changes.topic());
        fields.copyOf(source)
                .topic(changes.topic().getBytes(StandardCharsets.UTF_8))
                .queueId(changes.queueId())
                .sysFlag(keepsTime ? sysFlag & ~SysFlag.APPEND_TIME : sysFlag)
                .preparedTransactionOffset(preparedPosition)
                .reconsumeTimes(changes.reconsumeTimes())
                .properties(properties);
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[encoder.encodedLength(fields)]);
        encoder.encode(fields, buffer, 0);
        int tagHash = TagHash.of(changes.properties().get(PropertyNames.TAGS));
        long[] keys = keyHashes.of(changes.topic(), new UnsafeBuffer(properties), 0, properties.length);
        return new EncodedMessage(buffer, 0, buffer.capacity(), tagHash, keys);
    }

    public long[] keyHashes(MessageRecord record) {
        return keyHashes.of(record.topic(), record.buffer(), record.propertiesIndex(), record.propertiesLength());
    }
}
