package io.ternmq.kafka.connection;

import io.netty.buffer.ByteBuf;
import io.ternmq.protocol.receive.ResponseMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The direct memory into which the log reads the records of one fetch, and from which the socket writes them. The
 * partitions follow each other in a few buffers. Thread-safe.
 */
public final class FetchMemory implements ResponseMemory {
    /** A fetch takes buffers of the expected size up to this total, and then whole blocks. */
    private static final int SMALL_BYTES_MAX = 128 * 1024;

    private final BlockPool pool;
    private final List<ByteBuf> buffers = new ArrayList<>();
    private long capacityBytes;

    /** Where the free space of the last buffer begins. */
    private int freeIndex;

    /** The free space of the last buffer, while a read uses it. */
    private @Nullable ByteBuffer lent;

    /** The reads and the unsent pieces that use the buffers. */
    private int pinCount;

    private boolean isFreed;

    FetchMemory(BlockPool pool) {
        this.pool = pool;
    }

    @Override
    public synchronized ByteBuffer allocate(int bytesMin, int bytesExpected) {
        int bytes = Math.max(bytesMin, bytesExpected);
        int freeBytes = buffers.isEmpty() || lent != null ? 0 : last().capacity() - freeIndex;
        if (freeBytes < Math.max(bytesMin, Math.min(bytes, BlockPool.BLOCK_BYTES / 2))) {
            boolean isSmall = capacityBytes + bytes <= SMALL_BYTES_MAX;
            buffers.add(pool.take(isSmall ? bytes : Math.max(bytesMin, BlockPool.BLOCK_BYTES)));
            capacityBytes += last().capacity();
            freeIndex = 0;
        }
        pin();
        lent = last().nioBuffer(freeIndex, last().capacity() - freeIndex).slice();
        return lent;
    }

    private ByteBuf last() {
        return buffers.get(buffers.size() - 1);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // equals compares the content
    public synchronized ByteBuffer finish(ByteBuffer buffer, int usedBytes) {
        if (buffer == lent) {
            freeIndex += usedBytes;
            lent = null;
        }
        unpin();
        return buffer.slice(0, usedBytes);
    }

    synchronized void pin() {
        pinCount++;
    }

    synchronized void unpin() {
        pinCount--;
        releaseIfUnused();
    }

    public synchronized long capacityBytes() {
        return capacityBytes;
    }

    /** Frees the memory, as soon as nothing uses it. May be called again. */
    public synchronized void free() {
        isFreed = true;
        releaseIfUnused();
    }

    private void releaseIfUnused() {
        if (isFreed && pinCount == 0) {
            buffers.forEach(pool::give);
            buffers.clear();
            capacityBytes = 0;
        }
    }
}
