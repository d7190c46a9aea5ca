package io.ternmq.client.message;

import io.netty.buffer.ByteBuf;
import io.ternmq.Partition;
import io.ternmq.UnavailableException;
import io.ternmq.admin.NameEscaping;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.PropertyScanner;
import io.ternmq.protocol.message.SysFlag;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the records in response bodies. It caches values that repeat between messages, so an instance serves one
 * topic and broker. Not thread-safe.
 */
public final class RecordReader {

    private final PropertyScanner scanner = new PropertyScanner();
    private final RepeatedText recordTopic = new RepeatedText();
    private final String topic;
    private final String broker;
    private final boolean holdsOtherTopics;
    private Partition partition;
    private long sentMs;
    private long storedMs;
    private Instant sentAt = Instant.EPOCH;
    private Instant storedAt = Instant.EPOCH;

    /** @param topic the requested topic; the record of a retried message carries a different topic name */
    public RecordReader(String topic, String broker) {
        this.topic = topic;
        this.broker = broker;
        this.partition = new Partition(topic, broker, -1);
        this.holdsOtherTopics = NameEscaping.isReserved(topic);
    }

    /**
     * Decodes all records of a body, in order.
     *
     * @throws UnavailableException if a record is corrupt
     */
    public List<StoredMessage> read(ByteBuf body) {
        return new RecordBatchReader(this, topic, body).read();
    }

    /**
     * Returns whether to request record batches. They do not suit retry and dead-letter topics, whose messages come
     * from different topics.
     */
    public boolean acceptsBatches() {
        return !holdsOtherTopics;
    }

    /** Wraps and validates the record at the index, and returns its length. */
    static int wrap(String topic, MessageRecord record, UnsafeBuffer view, int at) {
        int length = recordLength(topic, view, at);
        String error = record.wrap(view, at, length).validate();
        if (error != null) {
            throw new UnavailableException("a message of " + topic + " is corrupt: " + error);
        }
        return length;
    }

    private static int recordLength(String topic, UnsafeBuffer view, int at) {
        int remaining = view.capacity() - at;
        int length = remaining < Integer.BYTES ? 0 : view.getInt(at, ByteOrder.BIG_ENDIAN);
        if (length < MessageRecordLayout.RECORD_BYTES_MIN || length > remaining) {
            throw new UnavailableException("a message of " + topic + " is corrupt: length " + length + " (expected: "
                    + MessageRecordLayout.RECORD_BYTES_MIN + ".." + remaining + ")");
        }
        return length;
    }

    public StoredMessage message(MessageRecord record) {
        // Decode the fields in one pass, because each accessor of the record would search for its field again.
        DirectBuffer buffer = record.buffer();
        int start = record.recordIndex();
        int sysFlag = record.sysFlag();
        int at = start + MessageRecordLayout.bodyLength(sysFlag) + Integer.BYTES;
        byte[] stored = new byte[buffer.getInt(at - Integer.BYTES, ByteOrder.BIG_ENDIAN)];
        buffer.getBytes(at, stored);
        at += stored.length + MessageRecordLayout.topicLengthBytes(record.magic());
        int topicLength = record.magic() == MessageRecordLayout.MAGIC_V1
                ? buffer.getByte(at - Byte.BYTES)
                : buffer.getShort(at - Short.BYTES, ByteOrder.BIG_ENDIAN);
        String storedTopic = recordTopic.read(buffer, at, topicLength);
        at += topicLength + MessageRecordLayout.propertiesLengthBytes(record.magic());
        byte[] properties = new byte[start + record.totalSize() - at];
        buffer.getBytes(at, properties);

        boolean isCompressed = (sysFlag & SysFlag.COMPRESSED) != 0;
        byte[] body = isCompressed ? Bodies.decompress(stored, sysFlag) : stored;
        int queueId = record.queueId();
        @SuppressWarnings("ReferenceEquality") // the same instance is meant
        var details = new EncodedDetails(
                broker,
                storedTopic,
                queueId,
                OffsetMessageId.positionOf(record),
                properties,
                isCompressed && body == stored,
                record.storeHost(),
                record.flag(),
                sysFlag);
        readTimes(record);
        return new StoredMessage(
                partition(originalTopic(record), queueId),
                record.queueOffset(),
                body,
                record.reconsumeTimes() + 1,
                sentAt,
                storedAt,
                details);
    }

    /** Returns what the messages of a stored batch share. */
    EncodedDetails detailsOfBatch(MessageRecord batch) {
        return new EncodedDetails(
                broker,
                recordTopic.read(batch.buffer(), batch.topicIndex(), batch.topicLength()),
                batch.queueId(),
                OffsetMessageId.positionOf(batch),
                new byte[0],
                false,
                batch.storeHost(),
                0,
                batch.sysFlag());
    }

    private void readTimes(MessageRecord record) {
        long bornMs = record.bornTimestamp();
        long storeMs = record.storeTimestamp();
        if (bornMs != sentMs || storeMs != storedMs) {
            sentMs = bornMs;
            storedMs = storeMs;
            sentAt = Instant.ofEpochMilli(bornMs);
            storedAt = Instant.ofEpochMilli(storeMs);
        }
    }

    /** Returns one property without decoding the others; the last, if its name is repeated. */
    private @Nullable String property(MessageRecord record, String name) {
        String value = null;
        scanner.wrap(record.buffer(), record.propertiesIndex(), record.propertiesLength());
        while (scanner.next()) {
            value = scanner.nameIs(name) ? scanner.value() : value;
        }
        return value;
    }

    /**
     * Returns the partition, reusing the previous object if it matches. The messages of one partition are adjacent in
     * a response.
     */
    Partition partition(String originalTopic, int queueId) {
        if (partition.id() != queueId || !partition.topic().equals(originalTopic)) {
            partition = new Partition(originalTopic, broker, queueId);
        }
        return partition;
    }

    /**
     * Returns the topic to report to the application. For a message read from a retry or dead-letter topic, this is
     * the topic to which it was first sent.
     */
    private String originalTopic(MessageRecord record) {
        return holdsOtherTopics
                ? Objects.requireNonNullElse(property(record, PropertyNames.RETRY_TOPIC), topic)
                : topic;
    }
}
