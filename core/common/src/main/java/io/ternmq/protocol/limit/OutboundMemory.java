package io.ternmq.protocol.limit;

import io.ternmq.admin.problem.Limit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The direct memory for bytes that clients have yet to read, over all listeners and shards of a process. A protocol with
 * whole responses waits for it through a {@link MemoryLimit}. A byte stream follows the {@linkplain #windowBytes window}.
 * This class only counts bytes. Thread-safe and lock-free.
 */
public final class OutboundMemory {
    public static final int WINDOW_BYTES_MIN = 1024;

    private static final int REDUCED_WINDOW_BYTES = 8 * 1024;

    private final long sizeBytes;
    private final AtomicLong heldBytes = new AtomicLong();

    public OutboundMemory(long sizeBytes) {
        this.sizeBytes = sizeBytes;
    }

    /** Counts bytes that are buffered for a client. A negative number releases them. */
    public void add(long bytes) {
        if (bytes != 0) {
            heldBytes.addAndGet(bytes);
        }
    }

    Limit.Use use() {
        return new Limit.Use(heldBytes.get(), sizeBytes);
    }

    /** Returns the free bytes; negative if responses have overdrawn the memory. */
    public long remainingBytes() {
        return sizeBytes - heldBytes.get();
    }

    /**
     * Returns how many bytes a stream may buffer until its socket has taken them. The window shrinks as the memory fills
     * up, but never closes, so that stalled clients cannot stop the others.
     *
     * @param usualBytes the window while at least half of the memory is free
     */
    public int windowBytes(int usualBytes) {
        long remaining = remainingBytes();
        if (remaining >= sizeBytes / 2) {
            return usualBytes;
        }
        return Math.min(usualBytes, remaining >= sizeBytes / 4 ? REDUCED_WINDOW_BYTES : WINDOW_BYTES_MIN);
    }
}
