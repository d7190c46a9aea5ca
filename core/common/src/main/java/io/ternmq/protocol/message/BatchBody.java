package io.ternmq.protocol.message;

import static java.nio.ByteOrder.BIG_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Iterates over the messages in a batch body: {@code while (batch.next()) …}. The messages are concatenated,
 * big-endian:
 * <pre>
 *   0       4       8       12      16      20
 *   +-------+-------+-------+-------+-------+---…--+-----------+---…--------+
 *   | total | magic |  CRC  | flag  | body  | body | properties| properties |
 *   |  size |(any)  | (any) |       |length |      | length  2 |            |
 *   +-------+-------+-------+-------+-------+---…--+-----------+---…--------+
 * </pre>
 * Reusable; not thread-safe.
 */
public final class BatchBody {
    /** TernMQ's properties length for "the rest of the message". Servers without {@link WideRecords} reject it. */
    public static final short WIDE_LENGTH = -1;

    private static final int BORN_TIMESTAMP = 4;
    private static final int FLAG = 12;
    private static final int BODY_LENGTH = 16;
    private static final int BODY = 20;
    private static final int INNER_BYTES_MIN = BODY + Short.BYTES;

    private DirectBuffer buffer = new UnsafeBuffer(0, 0);
    private int current;
    private int next;
    private int end;
    private int bodyLength;
    private int propertiesLength;

    public BatchBody wrap(DirectBuffer buffer, int index, int length) {
        buffer.boundsCheck(index, length);
        this.buffer = buffer;
        this.current = index;
        this.next = index;
        this.end = index + length;
        return this;
    }

    /**
     * Advances to the next message and validates its lengths.
     *
     * @return false if there are no more messages
     */
    public boolean next() {
        if (next == end) {
            return false;
        }
        int remaining = end - next;
        if (remaining < INNER_BYTES_MIN) {
            throw new MalformedMessageException("batch rest", remaining + " bytes", "at least " + INNER_BYTES_MIN);
        }
        int totalSize = buffer.getInt(next, BIG_ENDIAN);
        if (totalSize < INNER_BYTES_MIN || totalSize > remaining) {
            throw new MalformedMessageException("batch totalSize", totalSize, INNER_BYTES_MIN + ".." + remaining);
        }
        current = next;
        bodyLength = buffer.getInt(current + BODY_LENGTH, BIG_ENDIAN);
        if (bodyLength() < 0 || bodyLength() > totalSize - INNER_BYTES_MIN) {
            throw new MalformedMessageException(
                    "batch bodyLength", bodyLength(), "0.." + (totalSize - INNER_BYTES_MIN));
        }
        propertiesLength = buffer.getShort(bodyIndex() + bodyLength, BIG_ENDIAN);
        int propertiesExpected = totalSize - INNER_BYTES_MIN - bodyLength();
        if (propertiesLength == WIDE_LENGTH && propertiesExpected > MessageRecordLayout.PROPERTIES_BYTES_MAX) {
            propertiesLength = propertiesExpected;
        }
        if (propertiesLength() != propertiesExpected) {
            throw new MalformedMessageException("batch propertiesLength", propertiesLength(), "" + propertiesExpected);
        }
        next = current + totalSize;
        return true;
    }

    /** Returns the timestamp that replaces the magic number and the CRC, if the request announces that. */
    public long bornTimestamp() {
        return buffer.getLong(current + BORN_TIMESTAMP, BIG_ENDIAN);
    }

    public int flag() {
        return buffer.getInt(current + FLAG, BIG_ENDIAN);
    }

    public int bodyIndex() {
        return current + BODY;
    }

    public int bodyLength() {
        return bodyLength;
    }

    public int propertiesIndex() {
        return bodyIndex() + bodyLength() + Short.BYTES;
    }

    public int propertiesLength() {
        return propertiesLength;
    }
}
