package io.ternmq.protocol.message;

import static java.nio.ByteOrder.BIG_ENDIAN;

import java.util.HexFormat;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The broker-assigned message id, which encodes where the message is stored so that clients can look it up.
 * <pre>
 *   hex of:  address (4 or 16 bytes) · port (4) · position (8)       so 32 or 56 characters, upper case
 * </pre>
 *
 * @param position the record's position in the shard's log
 */
public record OffsetMessageId(HostAddress host, long position) {
    public static final int TEXT_LENGTH_IPV4 = 2 * (MessageRecordLayout.HOST_BYTES_IPV4 + Long.BYTES);
    public static final int TEXT_LENGTH_IPV6 = 2 * (MessageRecordLayout.HOST_BYTES_IPV6 + Long.BYTES);

    /** A gateway that presents several shards as one broker puts the shard's number into the bits from here on. */
    public static final int SHARD_SHIFT = 56;

    /** Returns the id of a stored message; see {@link #positionOf}. */
    public static OffsetMessageId of(MessageRecord record) {
        return new OffsetMessageId(record.storeHost(), positionOf(record));
    }

    /**
     * Returns the position in a message's id. A record that was moved to free its segment keeps its first position in the
     * prepared-transaction offset, so that its id stays the same. A transactional message needs that field for its half
     * message. The result is then its current position, because only the shard knows the first.
     */
    public static long positionOf(MessageRecord record) {
        return positionOf(record.sysFlag(), record.position(), record.preparedTransactionOffset());
    }

    /** Like {@link #positionOf(MessageRecord)}, from those fields of a record. */
    public static long positionOf(int sysFlag, long position, long preparedTransactionOffset) {
        return preparedTransactionOffset == 0 || (sysFlag & SysFlag.TRANSACTION_MASK) != 0
                ? position
                : preparedTransactionOffset | (position & (-1L << SHARD_SHIFT));
    }

    /** Parses an id, ignoring case. */
    public static OffsetMessageId decode(String text) {
        if ((text.length() != TEXT_LENGTH_IPV4 && text.length() != TEXT_LENGTH_IPV6)
                || !text.chars().allMatch(HexFormat::isHexDigit)) {
            throw malformed(text);
        }
        UnsafeBuffer bytes = new UnsafeBuffer(HexFormat.of().parseHex(text));
        int hostBytes = bytes.capacity() - Long.BYTES;
        return new OffsetMessageId(HostAddress.read(bytes, 0, hostBytes), bytes.getLong(hostBytes, BIG_ENDIAN));
    }

    public String encode() {
        UnsafeBuffer text = new UnsafeBuffer(new byte[TEXT_LENGTH_IPV6]);
        return text.getStringWithoutLengthAscii(0, encode(host, position, text, 0));
    }

    /** Writes an id as ASCII without allocating, and returns the number of characters written. */
    public static int encode(HostAddress host, long position, MutableDirectBuffer dst, int index) {
        int hostBytes = host.encodedLength();
        // Put the raw bytes in the second half of the output first. The hex digits then overwrite only raw bytes that
        // were already read.
        int from = index + hostBytes + Long.BYTES;
        host.encode(dst, from);
        dst.putLong(from + hostBytes, position, BIG_ENDIAN);
        int byteCount = hostBytes + Long.BYTES;
        for (int i = 0; i < byteCount; i += Integer.BYTES) {
            dst.putLong(index + 2 * i, digits(dst.getInt(from + i, BIG_ENDIAN)), BIG_ENDIAN);
        }
        return 2 * byteCount;
    }

    /**
     * Converts four bytes to eight hex digits in parallel. Speed matters here, because a batch response has one id per
     * message.
     */
    private static long digits(int bytes) {
        long spread = Integer.toUnsignedLong(bytes);
        spread = ((spread << 16) | spread) & 0x0000FFFF0000FFFFL;
        spread = ((spread << 8) | spread) & 0x00FF00FF00FF00FFL;
        spread = ((spread << 4) | spread) & 0x0F0F0F0F0F0F0F0FL;
        long isLetter = ((spread + 0x0606060606060606L) >>> 4) & 0x0101010101010101L;
        return spread + 0x3030303030303030L + isLetter * ('A' - '9' - 1);
    }

    private static MalformedMessageException malformed(String text) {
        String shown = text.length() <= TEXT_LENGTH_IPV6 ? text : text.substring(0, TEXT_LENGTH_IPV6) + "…";
        return new MalformedMessageException("message id", "'" + shown + "'", "32 or 56 hexadecimal digits");
    }
}
