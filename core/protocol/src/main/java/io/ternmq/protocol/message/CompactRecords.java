package io.ternmq.protocol.message;

import static java.nio.ByteOrder.BIG_ENDIAN;

import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Writes the records of a response for TernMQ's client, leaving out what they repeat. A record is either written
 * in full, which makes it the <em>reference</em>, or in this short form, big-endian:
 * <pre>
 *   0       4        12         20         28          36       38     40
 *   +-------+--------+----------+----------+-----------+--------+------+---…--+------…------+
 *   | ~body | queue  | position |   born   |   store   | shared | own  | body | own part of |
 *   | length| offset |          | timestamp| timestamp | bytes  | bytes|      | properties  |
 *   +-------+--------+----------+----------+-----------+--------+------+---…--+------…------+
 * </pre>
 * The first field is negative, unlike a record's size. The properties begin with so many shared bytes of the
 * reference's. Topic, queue, system flags, store host and retry count are the reference's, and the body is not
 * compressed. The short form lacks the fields that the client does not use: flag, born host, body checksum and prepared
 * position. One instance per response; not thread-safe.
 */
public final class CompactRecords {

    /** The field of a pull or POP request by which a client accepts the short form. */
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
    private int queueId;
    /** The reference's store host and retry count, which are adjacent. */
    private int[] storeFields = {};
    /** What follows the reference's body, with 0 for the length of the properties. */
    private byte[] referenceTail = {};

    private int propertiesAt;
    private byte[] tail = {};

    /**
     * Writes a valid record.
     *
     * @param dst must have {@code length} bytes available at {@code at}
     * @return the number of bytes written
     */
    public int write(DirectBuffer src, int index, int length, MutableDirectBuffer dst, int at) {
        if (hasReferenceHeader(src, index)) {
            int bodyAt = index + MessageRecordLayout.bodyLength(sysFlag) + Integer.BYTES;
            int bodyBytes = src.getInt(bodyAt - Integer.BYTES, BIG_ENDIAN);
            int tailBytes = index + length - bodyAt - bodyBytes;
            int sameBytes = compareTail(src, bodyAt + bodyBytes, tailBytes);
            if (sameBytes >= propertiesAt) {
                int ownBytes = tailBytes - sameBytes;
                dst.putInt(at, ~bodyBytes, BIG_ENDIAN);
                copyPlaceAndTimes(src, index, dst, at);
                dst.putInt(at + SHARED_BYTES, ((sameBytes - propertiesAt) << Short.SIZE) | ownBytes, BIG_ENDIAN);
                dst.putBytes(at + BODY, src, bodyAt, bodyBytes);
                dst.putBytes(at + BODY + bodyBytes, tail, sameBytes, ownBytes);
                return BODY + bodyBytes + ownBytes;
            }
        }
        dst.putBytes(at, src, index, length);
        setReference(src, index, length);
        return length;
    }

    /** Makes the next record be written in full. */
    public void dropReference() {
        sysFlag = NO_REFERENCE;
    }

    private boolean hasReferenceHeader(DirectBuffer src, int index) {
        if (sysFlag == NO_REFERENCE
                || src.getInt(index + MessageRecordLayout.SYS_FLAG, BIG_ENDIAN) != sysFlag
                || src.getInt(index + MessageRecordLayout.QUEUE_ID) != queueId) {
            return false;
        }
        int at = index + MessageRecordLayout.storeHost(sysFlag);
        for (int i = 0; i < storeFields.length; i++) {
            if (src.getInt(at + i * Integer.BYTES) != storeFields[i]) {
                return false;
            }
        }
        return true;
    }

    /** Copies what follows a body to {@link #tail}, and returns how many bytes at its start equal the reference's. */
    private int compareTail(DirectBuffer src, int index, int bytes) {
        if (bytes < propertiesAt) {
            return 0;
        }
        if (tail.length < bytes) {
            tail = new byte[2 * bytes];
        }
        src.getBytes(index, tail, 0, bytes);
        clearPropertiesLength(tail);
        int different = Arrays.mismatch(tail, 0, bytes, referenceTail, 0, referenceTail.length);
        return different < 0 ? bytes : different;
    }

    private void copyPlaceAndTimes(DirectBuffer src, int index, MutableDirectBuffer dst, int at) {
        dst.putLong(at + QUEUE_OFFSET, src.getLong(index + MessageRecordLayout.QUEUE_OFFSET));
        dst.putLong(at + POSITION, src.getLong(index + MessageRecordLayout.PHYSICAL_OFFSET));
        dst.putLong(at + BORN_TIMESTAMP, src.getLong(index + MessageRecordLayout.BORN_TIMESTAMP));
        dst.putLong(at + STORE_TIMESTAMP, src.getLong(index + MessageRecordLayout.storeTimestamp(sysFlag)));
    }

    private void setReference(DirectBuffer src, int index, int length) {
        int flags = src.getInt(index + MessageRecordLayout.SYS_FLAG, BIG_ENDIAN);
        if ((flags & SysFlag.COMPRESSED) != 0) {
            sysFlag = NO_REFERENCE;
            return;
        }
        MessageRecord record = new MessageRecord().wrap(src, index, length);
        sysFlag = flags;
        queueId = src.getInt(index + MessageRecordLayout.QUEUE_ID);
        storeFields = new int[MessageRecordLayout.storeHostBytes(flags) / Integer.BYTES + 1];
        for (int i = 0; i < storeFields.length; i++) {
            storeFields[i] = src.getInt(index + MessageRecordLayout.storeHost(flags) + i * Integer.BYTES);
        }
        int tailAt = record.bodyIndex() + record.bodyLength();
        propertiesAt = record.propertiesIndex() - tailAt;
        referenceTail = new byte[index + length - tailAt];
        src.getBytes(tailAt, referenceTail);
        clearPropertiesLength(referenceTail);
    }

    private void clearPropertiesLength(byte[] bytes) {
        bytes[propertiesAt - 1] = 0;
        bytes[propertiesAt - 2] = 0;
    }
}
