package io.ternmq.protocol.batch;

import java.util.Arrays;

/** A growing array of bytes and of numbers in zigzag encoding. Not thread-safe. */
final class VarintOutput {
    private static final int BITS = 7;
    private static final int MORE = 0x80;
    private static final int VARINT_BYTES_MAX = 10;

    byte[] bytes = new byte[256];
    int length;

    static int size(long value) {
        return (Long.SIZE - 1 - Long.numberOfLeadingZeros(zigzag(value) | 1)) / BITS + 1;
    }

    private static long zigzag(long value) {
        return (value << 1) ^ (value >> (Long.SIZE - 1));
    }

    void varint(long value) {
        reserve(VARINT_BYTES_MAX);
        long rest = zigzag(value);
        for (; (rest & -MORE) != 0; rest >>>= BITS) {
            bytes[length++] = (byte) (rest | MORE);
        }
        bytes[length++] = (byte) rest;
    }

    /** @param count -1 for null */
    void sized(byte[] source, int index, int count) {
        varint(count);
        put(source, index, count);
    }

    void put(byte[] source, int index, int count) {
        if (count > 0) {
            reserve(count);
            System.arraycopy(source, index, bytes, length, count);
            length += count;
        }
    }

    void put(byte value) {
        reserve(1);
        bytes[length++] = value;
    }

    private void reserve(int count) {
        if (length + count > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(length + count, 2 * bytes.length));
        }
    }
}
