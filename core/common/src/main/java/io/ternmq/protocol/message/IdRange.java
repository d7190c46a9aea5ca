package io.ternmq.protocol.message;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Generated message ids that differ only in their last two hexadecimal digits. Producers count their ids up, so most
 * messages of a batch are in the range of the previous message. The key index holds one entry for such consecutive
 * messages instead of one each. The hashes are persisted, so the function must never change.
 */
public final class IdRange {
    /** The most ids in one range. */
    public static final int IDS_MAX = 256;

    private static final int ID_BYTES = 32;
    private static final int PREFIX_BYTES = ID_BYTES - 2;

    private IdRange() {}

    /** Returns the key index hash of the id's range, or 0 if no range can hold the id. */
    public static long hash(String topic, String id) {
        byte[] bytes = id.getBytes(StandardCharsets.UTF_8);
        return isCounted(bytes, 0, bytes.length) ? hash(KeyHash.topicSeed(topic), new UnsafeBuffer(bytes), 0) : 0;
    }

    /** The inverted seed keeps the hash apart from that of a key that equals the prefix. */
    static long hash(long topicSeed, DirectBuffer buffer, int index) {
        return KeyHash.of(~topicSeed, buffer, index, PREFIX_BYTES);
    }

    /** Returns whether an id is a later one in the range of the previous id. Both are at the same index. */
    static boolean follows(byte[] previous, byte[] id, int index, int length) {
        if (!isCounted(id, index, length)) {
            return false;
        }
        int at = Arrays.mismatch(previous, index, index + length, id, index, index + length);
        return at >= PREFIX_BYTES && id[index + at] > previous[index + at];
    }

    private static boolean isCounted(byte[] id, int index, int length) {
        return length == ID_BYTES && isDigit(id[index + PREFIX_BYTES]) && isDigit(id[index + PREFIX_BYTES + 1]);
    }

    private static boolean isDigit(byte digit) {
        return (digit >= '0' && digit <= '9') || (digit >= 'A' && digit <= 'F');
    }
}
