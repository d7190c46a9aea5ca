package io.ternmq.shard.record;

import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes control record fields, big-endian, to a growing buffer. A list is a 4-byte count followed by its items. Not
 * thread-safe.
 */
public final class RecordOutput {
    private static final int OVERFLOW_BYTES = 64 * 1024;

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(256);
    private final @Nullable ObjIntConsumer<DirectBuffer> overflow;
    private int length;

    public RecordOutput() {
        this.overflow = null;
    }

    /** @param overflow receives the buffer and its length whenever it grows large; the buffer is then cleared */
    public RecordOutput(ObjIntConsumer<DirectBuffer> overflow) {
        this.overflow = overflow;
    }

    public RecordOutput clear() {
        length = 0;
        return this;
    }

    /** Returns the written bytes, from index 0 to {@link #length()}; valid until the next write. */
    public DirectBuffer buffer() {
        return buffer;
    }

    public byte[] toBytes() {
        return Arrays.copyOf(buffer.byteArray(), length);
    }

    public int length() {
        return length;
    }

    public RecordOutput intValue(int value) {
        buffer.putInt(length, value, ByteOrder.BIG_ENDIAN);
        length += Integer.BYTES;
        return this;
    }

    public RecordOutput longValue(long value) {
        buffer.putLong(length, value, ByteOrder.BIG_ENDIAN);
        length += Long.BYTES;
        return this;
    }

    public RecordOutput bool(boolean value) {
        buffer.putByte(length, (byte) (value ? 1 : 0));
        length++;
        return this;
    }

    /** Passes the bytes so far to the overflow, if there is one and they are many. Writing a string does this too. */
    public void flushIfLarge() {
        if (overflow != null && length >= OVERFLOW_BYTES) {
            overflow.accept(buffer, length);
            length = 0;
        }
    }

    /** Writes a 4-byte length and the UTF-8 bytes. */
    public RecordOutput string(String value) {
        flushIfLarge();
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        intValue(bytes.length);
        buffer.putBytes(length, bytes);
        length += bytes.length;
        return this;
    }

    public RecordOutput bytes(byte[] value) {
        intValue(value.length);
        buffer.putBytes(length, value);
        length += value.length;
        return this;
    }

    public RecordOutput ints(int[] values) {
        intValue(values.length);
        for (int value : values) {
            intValue(value);
        }
        return this;
    }

    /** Writes the count and the pairs, sorted by key so that equal maps give equal bytes. */
    public RecordOutput strings(Map<String, String> values) {
        intValue(values.size());
        new TreeMap<>(values).forEach((key, value) -> string(key).string(value));
        return this;
    }
}
