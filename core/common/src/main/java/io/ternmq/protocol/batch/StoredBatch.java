package io.ternmq.protocol.batch;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.SysFlag;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A producer's batch in the log: a {@linkplain MessageRecordLayout record} with its own magic number, whose fields apply
 * to all messages. Offset, position and id are those of the first message; message {@code i} adds {@code i} to each.
 * <pre>
 *   body   the batch as it arrived, with its base offset · trailer or padding · size of the decompressed records 4
 * </pre>
 * Only a batch of TernMQ's client has a {@link BatchTrailer}, which lists the ids.
 * The padding gives the body at least one byte for each message, so that their positions lie within the record. In
 * place of the body's checksum, the record has the CRC-32C of all bytes after that field.
 */
public final class StoredBatch {
    /** The most messages in a batch. */
    public static final int COUNT_MAX = 0xFFFF;

    /** Where the bytes begin that the record's checksum covers. */
    public static final int CHECKED_FROM = MessageRecordLayout.BODY_CRC + Integer.BYTES;

    /** About the size of the properties that every message gets when it is expanded. */
    private static final int ADDED_PROPERTIES_BYTES = 32;

    private StoredBatch() {}

    static int bodyBytes(ByteBuffer batch, @Nullable BatchTrailer trailer, BatchSummary summary) {
        return Math.max(batch.limit() + (trailer == null ? 0 : trailer.bytes.length), summary.count()) + Integer.BYTES;
    }

    static void describe(
            ByteBuffer batch,
            @Nullable BatchTrailer trailer,
            BatchSummary summary,
            String firstId,
            MessageFields record) {
        var end = ByteBuffer.allocate(bodyBytes(batch, trailer, summary) - batch.limit());
        if (trailer != null) {
            end.put(trailer.bytes);
        }
        end.putInt(end.capacity() - Integer.BYTES, summary.recordsBytes());
        record.batch(new UnsafeBuffer(batch, 0, batch.limit()), end.array())
                .bornTimestamp(summary.maxTimestampMs())
                .properties(MessageProperties.format(Map.of(), firstId));
    }

    /**
     * Copies what the log has assigned to the record into the batch's header.
     *
     * @param bytes the record's buffer, with the same indexes
     */
    public static void stamp(MessageRecord record, ByteBuffer bytes) {
        ByteBuffer batch = bytes.duplicate().clear().slice(record.bodyIndex(), batchBytes(record));
        batch.putLong(BatchLayout.BASE_OFFSET, record.queueOffset());
        if ((record.sysFlag() & SysFlag.APPEND_TIME) != 0) {
            batch.putShort(BatchLayout.ATTRIBUTES, (short)
                    (batch.getShort(BatchLayout.ATTRIBUTES) | BatchLayout.LOG_APPEND_TIME));
            batch.putLong(BatchLayout.MAX_TIMESTAMP, record.storeTimestamp());
            batch.putInt(BatchLayout.CRC, BatchLayout.crc(batch));
        }
    }

    public static int count(MessageRecord record) {
        return record.buffer().getInt(record.bodyIndex() + BatchLayout.COUNT, BIG_ENDIAN);
    }

    /** Returns the offset after the last message. */
    public static long endOffset(MessageRecord record) {
        return record.queueOffset() + count(record);
    }

    public static int compression(MessageRecord record) {
        return record.buffer().getShort(record.bodyIndex() + BatchLayout.ATTRIBUTES, BIG_ENDIAN)
                & BatchLayout.COMPRESSION_MASK;
    }

    /** Returns the size of the producer's batch, with which the body begins. */
    public static int batchBytes(MessageRecord record) {
        return BatchLayout.LEADER_EPOCH + record.buffer().getInt(record.bodyIndex() + BatchLayout.LENGTH, BIG_ENDIAN);
    }

    /** Estimates the mean size of the messages as single records. */
    public static int meanMessageBytes(MessageRecord record) {
        return addedBytes(record) + (recordsBytes(record) + trailerBytes(record)) / count(record);
    }

    /** Estimates by how much a message grows as a single record. */
    static int addedBytes(MessageRecord record) {
        return record.length() - record.bodyLength() + ADDED_PROPERTIES_BYTES;
    }

    /** Returns the size of the decompressed records. */
    public static int recordsBytes(MessageRecord record) {
        return record.buffer().getInt(record.bodyIndex() + record.bodyLength() - Integer.BYTES, BIG_ENDIAN);
    }

    static ByteBuffer copyOfBatch(MessageRecord record) {
        return ByteBuffer.wrap(record.body(), 0, batchBytes(record));
    }

    static String firstId(MessageRecord record) {
        return Objects.requireNonNull(record.property(PropertyNames.UNIQUE_KEY));
    }

    /** Returns null for the batch of a Kafka producer. */
    public static @Nullable BatchTrailer trailer(MessageRecord record) {
        return trailerBytes(record) == 0 ? null : new BatchTrailer(copyOfTrailer(record), count(record));
    }

    private static byte[] copyOfTrailer(MessageRecord record) {
        byte[] bytes = new byte[trailerBytes(record)];
        record.buffer().getBytes(record.bodyIndex() + batchBytes(record), bytes);
        return bytes;
    }

    /**
     * Returns whether one of {@code count} messages, from the batch's message {@code first} on, may have an ordering
     * key.
     */
    public static boolean hasOrderingKey(MessageRecord record, int first, int count) {
        boolean hasFlags = trailerBytes(record) > 0 && BatchTrailer.hasFlags(copyOfTrailer(record), first + count);
        BatchTrailer trailer = hasFlags ? trailer(record) : null;
        for (int i = first; trailer != null && i < first + count; i++) {
            if (trailer.isOrdered(i)) {
                return true;
            }
        }
        return (record.sysFlag() & SysFlag.ORDERED_BY_KEY) != 0 && hasKey(record, first + count);
    }

    private static boolean hasKey(MessageRecord record, int count) {
        var cursor = new RecordCursor(BatchCompression.records(copyOfBatch(record), recordsBytes(record)));
        for (int i = 0; i < count; i++) {
            cursor.next(i);
            if (cursor.keyLength >= 0) {
                return true;
            }
        }
        return false;
    }

    /** Padding consists of zeros, and a trailer begins with its version. */
    private static int trailerBytes(MessageRecord record) {
        int length = record.bodyLength() - Integer.BYTES - batchBytes(record);
        return length > 0 && record.buffer().getByte(record.bodyIndex() + batchBytes(record)) != 0 ? length : 0;
    }
}
