package io.ternmq.shard.record;

import java.nio.ByteOrder;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads what {@link RecordOutput} wrote. Every length is checked against the remaining bytes, so corrupt input causes
 * an {@link IllegalArgumentException} and never a huge allocation. Not thread-safe.
 */
public final class RecordInput {
    private final DirectBuffer buffer;
    private final int end;
    private int index;

    public RecordInput(DirectBuffer buffer, int index, int length) {
        this.buffer = buffer;
        this.index = index;
        this.end = index + length;
    }

    public RecordInput(byte[] bytes) {
        this(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    /** Reads all remaining bytes. */
    public byte[] rest() {
        byte[] value = new byte[end - index];
        buffer.getBytes(advance(value.length), value);
        return value;
    }

    public boolean isAtEnd() {
        return index == end;
    }

    public int intValue() {
        return buffer.getInt(advance(Integer.BYTES), ByteOrder.BIG_ENDIAN);
    }

    /** Skips the next four bytes if they hold this value, and returns whether they did. */
    public boolean trySkip(int marker) {
        boolean isNext = end - index >= Integer.BYTES && buffer.getInt(index, ByteOrder.BIG_ENDIAN) == marker;
        index += isNext ? Integer.BYTES : 0;
        return isNext;
    }

    public long longValue() {
        return buffer.getLong(advance(Long.BYTES), ByteOrder.BIG_ENDIAN);
    }

    public boolean bool() {
        return buffer.getByte(advance(1)) != 0;
    }

    /** Reads an element count and checks that that many elements of at least {@code bytesEach} bytes can follow. */
    public int count(int bytesEach) {
        int count = intValue();
        if (count < 0 || (long) count * bytesEach > end - index) {
            throw new IllegalArgumentException(
                    "count: " + count + " (expected: at most " + (end - index) + " bytes of " + bytesEach + ")");
        }
        return count;
    }

    public String string() {
        int length = count(1);
        return buffer.getStringWithoutLengthUtf8(advance(length), length);
    }

    public byte[] bytes() {
        byte[] value = new byte[count(1)];
        buffer.getBytes(advance(value.length), value);
        return value;
    }

    public int[] ints() {
        int[] values = new int[count(Integer.BYTES)];
        for (int i = 0; i < values.length; i++) {
            values[i] = intValue();
        }
        return values;
    }

    public Map<String, String> strings() {
        int count = count(2 * Integer.BYTES);
        Map<String, String> values = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            values.put(string(), string());
        }
        return values;
    }

    private int advance(int bytes) {
        int at = index;
        if (bytes > end - at) {
            throw new IllegalArgumentException("record: " + (end - at) + " bytes left (expected: " + bytes + ")");
        }
        index = at + bytes;
        return at;
    }
}
