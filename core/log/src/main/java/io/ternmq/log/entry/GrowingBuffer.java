package io.ternmq.log.entry;

import java.nio.ByteBuffer;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/** A reusable off-heap buffer that grows up to a limit. Not thread-safe. */
public final class GrowingBuffer implements AutoCloseable {
    private final int bytesMax;
    private final UnsafeBuffer buffer;
    private ByteBuffer bytes;

    public GrowingBuffer(int initialBytes, int bytesMax) {
        this.bytesMax = bytesMax;
        this.bytes = ByteBuffer.allocateDirect(initialBytes);
        this.buffer = new UnsafeBuffer(bytes);
    }

    public UnsafeBuffer buffer() {
        return buffer;
    }

    public ByteBuffer bytes() {
        return bytes;
    }

    /** Returns the shared buffer, set to the range from {@code begin} to {@code end}. */
    public ByteBuffer range(int begin, int end) {
        return bytes.clear().limit(end).position(begin);
    }

    /** Ensures a capacity of {@code capacity} bytes, preserving the first {@code used}. */
    public void ensure(int capacity, int used) {
        if (capacity > bytes.capacity()) {
            grow(capacity, used);
        }
    }

    private void grow(int capacity, int used) {
        if (capacity > bytesMax || capacity < 0) {
            throw new IllegalArgumentException("batch: " + capacity + " bytes (expected: at most " + bytesMax + ")");
        }
        int doubled = (int) Math.min(bytesMax, Math.max(capacity, bytes.capacity() * 2L));
        ByteBuffer larger = ByteBuffer.allocateDirect(doubled);
        larger.put(0, bytes.clear(), 0, used);
        BufferUtil.free(bytes);
        bytes = larger;
        buffer.wrap(bytes);
    }

    @Override
    public void close() {
        buffer.wrap(0, 0);
        BufferUtil.free(bytes);
    }
}
