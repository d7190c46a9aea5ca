package io.ternmq.protocol.codec;

import java.util.function.IntConsumer;
import java.util.function.IntSupplier;

/**
 * Numbers of variable length, as in Kafka's records and Protocol Buffers. Each byte holds seven bits, the lowest first,
 * and its top bit says whether another byte follows. All values are unsigned, so pass a signed one through
 * {@link #zigzag} first.
 */
public final class Varints {
    /** The size of the longest 64-bit number. */
    public static final int BYTES_MAX = 10;

    /** The size of the longest 32-bit number. */
    public static final int INT_BYTES_MAX = 5;

    private static final int BITS = 7;
    private static final int MASK = 0x7F;
    private static final int MORE = 0x80;

    private Varints() {}

    /** Maps 0, -1, 1, -2, … to 0, 1, 2, 3, …, so that small negative numbers are short too. */
    public static long zigzag(long signed) {
        return (signed << 1) ^ (signed >> (Long.SIZE - 1));
    }

    public static long unzigzag(long unsigned) {
        return (unsigned >>> 1) ^ -(unsigned & 1);
    }

    /** Returns the number of bytes that {@link #write} takes. */
    public static int size(long value) {
        return (Long.SIZE - 1 - Long.numberOfLeadingZeros(value | 1)) / BITS + 1;
    }

    /** Writes a number at an index, and returns the index after it. */
    public static int write(byte[] out, int index, long value) {
        int at = index;
        long rest = value;
        for (; (rest & ~MASK) != 0; rest >>>= BITS) {
            out[at++] = (byte) (rest | MORE);
        }
        out[at] = (byte) rest;
        return at + 1;
    }

    /** Writes a number byte by byte. */
    public static void write(IntConsumer out, long value) {
        long rest = value;
        for (; (rest & ~MASK) != 0; rest >>>= BITS) {
            out.accept((int) (rest & MASK) | MORE);
        }
        out.accept((int) rest);
    }

    /**
     * Finds the end of a number in untrusted bytes.
     *
     * @param limit the index after the last byte that may be read
     * @return the index after the number, or -1 if it passes the limit or has more than {@code bytesMax} bytes
     */
    public static int end(byte[] in, int index, int limit, int bytesMax) {
        for (int at = index; at < limit && at - index < bytesMax; at++) {
            if (in[at] >= 0) {
                return at + 1;
            }
        }
        return -1;
    }

    /** Reads the number between an index and its {@link #end}. */
    public static long read(byte[] in, int index, int end) {
        long value = in[end - 1];
        for (int at = end - 2; at >= index; at--) {
            value = (value << BITS) | (in[at] & MASK);
        }
        return value;
    }

    /** Reads a number byte by byte from a trusted source. It takes at most {@link #BYTES_MAX} bytes. */
    public static long read(IntSupplier in) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += BITS) {
            int next = in.getAsInt();
            value |= (long) (next & MASK) << shift;
            if ((next & MORE) == 0) {
                break;
            }
        }
        return value;
    }
}
