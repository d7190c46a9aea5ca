package io.ternmq.log.storage;

import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Reads the values written by a {@link SliceOutput}, in the same order. Not thread-safe. */
public final class SliceInput {
    private final DirectBuffer buffer;
    private final int end;
    private int index;

    public SliceInput(DirectBuffer buffer, int index, int length) {
        this.buffer = buffer;
        this.index = index;
        this.end = index + length;
    }

    public byte readByte() {
        return buffer.getByte(advance(Byte.BYTES));
    }

    public int readInt() {
        return buffer.getInt(advance(Integer.BYTES), ByteOrder.BIG_ENDIAN);
    }

    public long readLong() {
        return buffer.getLong(advance(Long.BYTES), ByteOrder.BIG_ENDIAN);
    }

    public void readBytes(MutableDirectBuffer dst, int dstIndex, int count) {
        dst.putBytes(dstIndex, buffer, advance(count), count);
    }

    public int remaining() {
        return end - index;
    }

    private int requireLength(int count) {
        if (count < 0 || count > remaining()) {
            throw new IllegalStateException(
                    "slice: a length of " + count + " bytes (expected: 0.." + remaining() + ", what is left)");
        }
        return count;
    }

    private int advance(int count) {
        int taken = index;
        index += requireLength(count);
        return taken;
    }
}
