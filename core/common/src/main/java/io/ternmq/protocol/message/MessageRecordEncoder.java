package io.ternmq.protocol.message;

import static java.nio.ByteOrder.BIG_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes message records with 0 as a placeholder for the queue offset, physical position and store timestamp, which
 * the log fills in later ({@link MessageRecordPlaceholders}). The expensive work (checksum and copying) thus runs on the
 * thread that received the message. Not thread-safe; use one instance per thread.
 */
public final class MessageRecordEncoder {
    private final BodyChecksum checksum = new BodyChecksum();

    /**
     * @throws MalformedMessageException if the topic, body or properties exceed a limit of {@link MessageRecordLayout}
     */
    public int encodedLength(MessageFields fields) {
        int topicLength = checked("topic", fields.topicBytes().capacity(), 1, MessageRecordLayout.TOPIC_BYTES_MAX);
        int propertiesMax = MessageRecordLayout.propertiesBytesMax(fields.isWide(), fields.bodyLength());
        int propertiesLength = checked("properties", fields.propertiesBytes().capacity(), 0, propertiesMax);
        int bodyLength = checked("body", fields.bodyLength(), 0, fields.bodyBytesMax());
        return MessageRecordLayout.bodyLength(fields.effectiveSysFlag())
                + Integer.BYTES
                + bodyLength
                + MessageRecordLayout.topicLengthBytes(magic(fields))
                + topicLength
                + MessageRecordLayout.propertiesLengthBytes(magic(fields))
                + fields.regionBytes().capacity()
                + propertiesLength;
    }

    /**
     * @param dst must have {@link #encodedLength} bytes available at {@code index}
     * @return the number of bytes written
     * @throws MalformedMessageException if the topic, body or properties exceed a limit of {@link MessageRecordLayout}
     */
    public int encode(MessageFields fields, MutableDirectBuffer dst, int index) {
        int length = encodedLength(fields);
        encode(fields, dst, index, length);
        return length;
    }

    /** Like {@link #encode(MessageFields, MutableDirectBuffer, int)}, given the {@link #encodedLength}. */
    public void encode(MessageFields fields, MutableDirectBuffer dst, int index, int length) {
        int sysFlag = fields.effectiveSysFlag();
        dst.putLong(index + MessageRecordLayout.TOTAL_SIZE, pair(length, magic(fields)), BIG_ENDIAN);
        dst.putLong(index + MessageRecordLayout.QUEUE_ID, pair(fields.queueId(), fields.flag()), BIG_ENDIAN);
        dst.putLong(index + MessageRecordLayout.QUEUE_OFFSET, 0);
        dst.putLong(index + MessageRecordLayout.PHYSICAL_OFFSET, 0);
        dst.putInt(index + MessageRecordLayout.SYS_FLAG, sysFlag, BIG_ENDIAN);
        dst.putLong(index + MessageRecordLayout.BORN_TIMESTAMP, fields.bornTimestamp(), BIG_ENDIAN);
        fields.requiredBornHost().encode(dst, index + MessageRecordLayout.BORN_HOST);
        dst.putLong(index + MessageRecordLayout.storeTimestamp(sysFlag), 0);
        fields.requiredStoreHost().encode(dst, index + MessageRecordLayout.storeHost(sysFlag));
        dst.putInt(index + MessageRecordLayout.reconsumeTimes(sysFlag), fields.reconsumeTimes(), BIG_ENDIAN);
        dst.putLong(
                index + MessageRecordLayout.preparedTransactionOffset(sysFlag),
                fields.preparedTransactionOffset(),
                BIG_ENDIAN);
        int bodyLengthAt = index + MessageRecordLayout.bodyLength(sysFlag);
        encodeVariableParts(fields, dst, bodyLengthAt);
        // Compute the checksum over the copied body: the copy is in the CPU cache, and our own buffer can be read in
        // place. A batch gets its checksum from the log.
        int bodyCrc = fields.isBatch() ? 0 : checksum.of(dst, bodyLengthAt + Integer.BYTES, fields.bodyLength());
        dst.putInt(index + MessageRecordLayout.BODY_CRC, bodyCrc, BIG_ENDIAN);
    }

    /** Joins two adjacent fields, to write them at once. */
    private static long pair(int first, int second) {
        return ((long) first << Integer.SIZE) | Integer.toUnsignedLong(second);
    }

    private static void encodeVariableParts(MessageFields fields, MutableDirectBuffer dst, int bodyLengthAt) {
        int at = bodyLengthAt;
        dst.putInt(at, fields.bodyLength(), BIG_ENDIAN);
        at += Integer.BYTES;
        byte[] bodyEnd = fields.bodyEnd();
        dst.putBytes(at, fields.body(), fields.bodyIndex(), fields.bodyLength() - bodyEnd.length);
        at += fields.bodyLength();
        if (fields.isBatch()) {
            dst.putBytes(at - bodyEnd.length, bodyEnd);
        }

        DirectBuffer topic = fields.topicBytes();
        if (magic(fields) == MessageRecordLayout.MAGIC_V1) {
            dst.putByte(at, (byte) topic.capacity());
            at += Byte.BYTES;
        } else {
            dst.putShort(at, (short) topic.capacity(), BIG_ENDIAN);
            at += Short.BYTES;
        }
        dst.putBytes(at, topic, 0, topic.capacity());
        at += topic.capacity();

        DirectBuffer region = fields.regionBytes();
        DirectBuffer properties = fields.propertiesBytes();
        if (fields.isWide()) {
            dst.putInt(at, region.capacity() + properties.capacity(), BIG_ENDIAN);
            at += Integer.BYTES;
        } else {
            dst.putShort(at, (short) (region.capacity() + properties.capacity()), BIG_ENDIAN);
            at += Short.BYTES;
        }
        dst.putBytes(at, region, 0, region.capacity());
        at += region.capacity();
        dst.putBytes(at, properties, 0, properties.capacity());
    }

    private static int magic(MessageFields fields) {
        if (fields.isBatch()) {
            return MessageRecordLayout.MAGIC_BATCH;
        }
        if (fields.isWide()) {
            return MessageRecordLayout.MAGIC_WIDE;
        }
        return fields.topicBytes().capacity() <= MessageRecordLayout.TOPIC_BYTES_MAX_V1
                ? MessageRecordLayout.MAGIC_V1
                : MessageRecordLayout.MAGIC_V2;
    }

    private static int checked(String name, int bytes, int min, int max) {
        if (bytes < min || bytes > max) {
            throw new MalformedMessageException(name, bytes + " bytes", min + ".." + max + " bytes");
        }
        return bytes;
    }
}
