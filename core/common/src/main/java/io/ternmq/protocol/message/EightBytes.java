package io.ternmq.protocol.message;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;

/**
 * Searches eight bytes at a time within a long (SWAR). A search returns a mask in which the first matching byte,
 * counting from the least significant, has its top bit set. The more significant bytes of the mask are unspecified.
 *
 * @see <a href="https://graphics.stanford.edu/~seander/bithacks.html#ZeroInWord">Bit Twiddling Hacks</a>
 */
public final class EightBytes {
    private static final long EACH = 0x0101010101010101L;
    private static final long TOP_BITS = 0x8080808080808080L;

    private EightBytes() {}

    /** Returns the eight bytes at {@code index}, little-endian. */
    public static long at(DirectBuffer buffer, int index) {
        return buffer.getLong(index, LITTLE_ENDIAN);
    }

    /** Returns a mask that marks the first byte equal to the given one, or 0 if there is none. */
    public static long equalTo(long eight, byte wanted) {
        long difference = eight ^ (wanted & 0xFF) * EACH;
        return (difference - EACH) & ~difference & TOP_BITS;
    }

    /**
     * Returns a mask that marks the first byte below the limit (unsigned), or 0 if there is none.
     *
     * @param limit 1 to 128
     */
    public static long lessThan(long eight, int limit) {
        return (eight - limit * EACH) & ~eight & TOP_BITS;
    }

    /** Returns the index of the marked byte, 0 to 7, or 8 if there is none. */
    public static int first(long found) {
        return Long.numberOfTrailingZeros(found) / Byte.SIZE;
    }
}
