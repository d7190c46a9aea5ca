package io.ternmq.protocol.message;

import static java.nio.ByteOrder.BIG_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of a response for TernMQ's client, omitting fields that are the same as in an earlier record. A
 * record is either written in full, which makes it the <em>reference</em>, or in this short form, big-endian:
 * <pre>
 *   0       4        12         20         28          36       38     40
 *   +-------+--------+----------+----------+-----------+--------+------+---…--+------…------+
 *   | ~body | queue  | position |   born   |   store   | shared | own  | body | own part of |
 *   | length| offset |          | timestamp| timestamp | bytes  | bytes|      | properties  |
 *   +-------+--------+----------+----------+-----------+--------+------+---…--+------…------+
 * </pre>
 * The first field is negative, unlike a record's size. "Shared bytes" is the length of the prefix that the
 * properties have in common with the reference's properties.
 * Topic, queue, system flags, store host and retry count are the reference's, and the body is not
 * compressed. The short form lacks the fields that the client does not use: flag, born host, body checksum and prepared
 * position. One instance per response; not thread-safe.
 */
public final class CompactRecords {

    /** The name of the pull or POP request field with which a client announces that it accepts compact records. */
    public static final String FIELD = "compact";

    public static final int QUEUE_OFFSET = Integer.BYTES;
    public static final int POSITION = QUEUE_OFFSET + Long.BYTES;
    public static final int BORN_TIMESTAMP = POSITION + Long.BYTES;
    public static final int STORE_TIMESTAMP = BORN_TIMESTAMP + Long.BYTES;
    public static final int SHARED_BYTES = STORE_TIMESTAMP + Long.BYTES;
    public static final int OWN_BYTES = SHARED_BYTES + Short.BYTES;
    public static final int BODY = OWN_BYTES + Short.BYTES;

    private static final int NO_REFERENCE = -1;

    private int sysFlag = NO_REFERENCE;
    private int bodyAt;
    private int storeTimestampAt;
    private int queueId;
    /** The store host and retry count of the last record written in full. The two fields are adjacent in a record. */
    private Expected storeFields = Expected.NONE;
    /** The topic of the last record written in full, including its length prefix. */
    private Expected topic = Expected.NONE;

    private Expected properties = Expected.NONE;

    /**
     * @param dst must have {@code length} bytes available at {@code at}
     * @return the number of bytes written
     */
    public int write(DirectBuffer src, int index, int length, MutableDirectBuffer dst, int at) {
        // These two bounds checks cover all accesses below. Checking each access would double the cost of a small
        // record.
        src.boundsCheck(index, length);
        dst.boundsCheck(at, length);
        int written = sysFlag == NO_REFERENCE || length < bodyAt
                ? 0
                : writeShort(
                        src.byteArray(),
                        src.addressOffset() + index,
                        length,
                        dst.byteArray(),
                        dst.addressOffset() + at);
        if (written > 0) {
            return written;
        }
        dst.putBytes(at, src, index, length);
        setReference(src, index, length);
        return length;
    }

    /** Makes the next record be written in full. */
    public void dropReference() {
        sysFlag = NO_REFERENCE;
    }

    /**
     * Writes the record's short form and returns its length, or 0 if the record has no short form. Accesses at most
     * {@code length} bytes at each of the two addresses.
     */
    private int writeShort(byte @Nullable [] src, long record, int length, byte @Nullable [] dst, long out) {
        int bodyBytes = UnsafeApi.getIntUnaligned(src, record + bodyAt - Integer.BYTES, true);
        int propertiesBytes = length - bodyAt - topic.bytes - Short.BYTES - bodyBytes;
        if (bodyBytes < 0
                || propertiesBytes < 0
                || propertiesBytes > MessageRecordLayout.PROPERTIES_BYTES_MAX
                || UnsafeApi.getIntUnaligned(src, record + MessageRecordLayout.SYS_FLAG, true) != sysFlag
                || UnsafeApi.getIntUnaligned(src, record + MessageRecordLayout.QUEUE_ID, true) != queueId
                || !storeFields.isAt(src, record + storeTimestampAt + Long.BYTES)
                || !topic.isAt(src, record + bodyAt + bodyBytes)) {
            return 0;
        }
        long end = record + length;
        int sharedBytes = properties.commonBytes(src, end - propertiesBytes, propertiesBytes);
        int ownBytes = propertiesBytes - sharedBytes;
        int written = BODY + bodyBytes + ownBytes;
        // Usually only the last bytes of the message id differ. Copy eight bytes at once; any extra bytes are
        // overwritten below.
        if (ownBytes <= Long.BYTES) {
            copyLong(src, end - Long.BYTES, dst, out + written - Long.BYTES);
        } else {
            UnsafeApi.copyMemory(src, end - ownBytes, dst, out + written - ownBytes, ownBytes);
        }
        UnsafeApi.copyMemory(src, record + bodyAt, dst, out + BODY, bodyBytes);
        UnsafeApi.putIntUnaligned(dst, out, ~bodyBytes, true);
        copyLong(src, record + MessageRecordLayout.QUEUE_OFFSET, dst, out + QUEUE_OFFSET);
        copyLong(src, record + MessageRecordLayout.PHYSICAL_OFFSET, dst, out + POSITION);
        copyLong(src, record + MessageRecordLayout.BORN_TIMESTAMP, dst, out + BORN_TIMESTAMP);
        copyLong(src, record + storeTimestampAt, dst, out + STORE_TIMESTAMP);
        UnsafeApi.putIntUnaligned(dst, out + SHARED_BYTES, (sharedBytes << Short.SIZE) | ownBytes, true);
        return written;
    }

    private static void copyLong(byte @Nullable [] src, long from, byte @Nullable [] dst, long to) {
        UnsafeApi.putLongUnaligned(dst, to, UnsafeApi.getLongUnaligned(src, from));
    }

    private void setReference(DirectBuffer src, int index, int length) {
        int flags = src.getInt(index + MessageRecordLayout.SYS_FLAG, BIG_ENDIAN);
        if ((flags & SysFlag.COMPRESSED) != 0) {
            sysFlag = NO_REFERENCE;
            return;
        }
        MessageRecord record = new MessageRecord().wrap(src, index, length);
        sysFlag = flags;
        bodyAt = MessageRecordLayout.bodyLength(flags) + Integer.BYTES;
        storeTimestampAt = MessageRecordLayout.storeTimestamp(flags);
        queueId = record.queueId();
        storeFields = new Expected(
                src,
                index + MessageRecordLayout.storeHost(flags),
                MessageRecordLayout.storeHostBytes(flags) + Integer.BYTES);
        int topicAt = record.bodyIndex() + record.bodyLength();
        topic = new Expected(src, topicAt, record.propertiesIndex() - Short.BYTES - topicAt);
        properties = new Expected(src, record.propertiesIndex(), record.propertiesLength());
    }

    /**
     * A field of the reference record, for comparison with later records. The comparison relies on at least eight bytes
     * preceding the field in every record.
     */
    private static final class Expected {
        static final Expected NONE = new Expected(new UnsafeBuffer(new byte[Long.BYTES]), Long.BYTES, 0);

        private static final long START = UnsafeApi.arrayBaseOffset(byte[].class) + (long) Long.BYTES;

        final int bytes;
        /** The field, after eight bytes of padding. */
        private final byte[] padded;

        Expected(DirectBuffer src, int index, int bytes) {
            this.bytes = bytes;
            this.padded = new byte[Long.BYTES + bytes];
            src.getBytes(index, padded, Long.BYTES, bytes);
        }

        boolean isAt(byte @Nullable [] src, long address) {
            return commonBytes(src, address, bytes) == bytes;
        }

        /** Returns the length of the common prefix of this field and the {@code available} bytes at the address. */
        int commonBytes(byte @Nullable [] src, long address, int available) {
            int end = Math.min(bytes, available);
            int at = 0;
            for (; at <= end - Long.BYTES; at += Long.BYTES) {
                long different = difference(src, address, at);
                if (different != 0) {
                    return at + EightBytes.first(different);
                }
            }
            // Compare the last few bytes with one eight-byte read that ends at 'end'. The shift discards the leading
            // bytes of that read, which are not part of the remainder.
            long different = difference(src, address, end - Long.BYTES) >>> (Byte.SIZE * (at + Long.BYTES - end));
            return Math.min(end, at + EightBytes.first(different));
        }

        private long difference(byte @Nullable [] src, long address, int at) {
            return UnsafeApi.getLongUnaligned(src, address + at, false)
                    ^ UnsafeApi.getLongUnaligned(padded, START + at, false);
        }
    }
}
