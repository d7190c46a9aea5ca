package io.ternmq.kafka.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.ternmq.node.CallerLoop;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Keeps a few large direct buffers while consumers read backlogs. Netty would return each to the operating system, and
 * faulting its pages in again costs more than filling them. Thread-safe.
 */
final class BlockPool {
    static final int BLOCK_BYTES = 1 << 20;

    private static final int FREE_MAX = 8;
    private static final long IDLE_MS_MAX = 2_000;

    private final Deque<ByteBuf> free = new ArrayDeque<>();
    private final ByteBufAllocator allocator;
    private final CallerLoop.Timer timer;

    /** How many blocks have not been needed since the last sweep. */
    private int idleCount;

    private boolean isSweepScheduled;
    private boolean isClosed;

    BlockPool(ByteBufAllocator allocator, CallerLoop.Timer timer) {
        this.allocator = allocator;
        this.timer = timer;
    }

    /** Returns a buffer of this size. Only those of {@link #BLOCK_BYTES} are reused. */
    synchronized ByteBuf take(int bytes) {
        ByteBuf block = bytes == BLOCK_BYTES ? free.pollFirst() : null;
        idleCount = Math.min(idleCount, free.size());
        return block == null ? allocator.directBuffer(bytes, bytes) : block;
    }

    synchronized void give(ByteBuf buffer) {
        if (buffer.capacity() != BLOCK_BYTES || free.size() == FREE_MAX || isClosed) {
            buffer.release();
        } else {
            free.addFirst(buffer);
            scheduleSweep();
        }
    }

    private void scheduleSweep() {
        if (!isSweepScheduled && !free.isEmpty()) {
            isSweepScheduled = true;
            idleCount = free.size();
            timer.schedule(IDLE_MS_MAX, this::sweep);
        }
    }

    private synchronized void sweep() {
        for (; idleCount > 0; idleCount--) {
            free.removeLast().release();
        }
        isSweepScheduled = false;
        scheduleSweep();
    }

    synchronized void close() {
        isClosed = true;
        idleCount = free.size();
        sweep();
    }
}
