package io.ternmq.log.storage;

import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Collects the bytes of one slice (section) of a checkpoint, big-endian. Not thread-safe. */
public final class SliceOutput {
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private int length;

    public SliceOutput() {}

    public void writeByte(int value) {
        buffer.putByte(length, (byte) value);
        length += Byte.BYTES;
    }

    public void writeInt(int value) {
        buffer.putInt(length, value, ByteOrder.BIG_ENDIAN);
        length += Integer.BYTES;
    }

    public void writeLong(long value) {
        buffer.putLong(length, value, ByteOrder.BIG_ENDIAN);
        length += Long.BYTES;
    }

    /** Appends raw bytes, without a length prefix. */
    public void writeBytes(DirectBuffer src, int index, int count) {
        buffer.putBytes(length, src, index, count);
        length += count;
    }

    /** Returns the written bytes; valid until the next write. */
    public DirectBuffer buffer() {
        return buffer;
    }

    public int length() {
        return length;
    }
}
