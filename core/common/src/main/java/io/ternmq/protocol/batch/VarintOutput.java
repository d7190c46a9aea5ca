package io.ternmq.protocol.batch;

import io.ternmq.protocol.codec.Varints;
import java.util.Arrays;

/** A growing array of bytes and of numbers in zigzag encoding. Not thread-safe. */
final class VarintOutput {

    byte[] bytes = new byte[256];
    int length;

    static int size(long value) {
        return Varints.size(Varints.zigzag(value));
    }

    void varint(long value) {
        reserve(Varints.BYTES_MAX);
        length = Varints.write(bytes, length, Varints.zigzag(value));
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
