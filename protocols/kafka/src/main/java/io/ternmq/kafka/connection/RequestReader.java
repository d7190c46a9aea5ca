package io.ternmq.kafka.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.ternmq.kafka.codec.MalformedRequestException;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assembles a connection's bytes into requests, each preceded by its size. A request is copied to the heap, and its
 * size is charged to the memory budget before it is allocated. Not thread-safe.
 */
final class RequestReader {

    /** The part of the memory budget that one request may take. */
    private static final int BUDGET_PERCENT_MAX = 40;

    private static final int SPARE_BYTES_MAX = 8 << 20;

    private final MemoryAccount memory;
    private final Supplier<Owner> owner;
    private final Runnable onTooLarge;

    /** The bytes that arrived while no request could be started. They are on the heap, and charged. */
    private final Queue<Chunk> backlog = new ArrayDeque<>();

    private @Nullable ByteBuf arrived;
    private int size;
    private int sizeBytes;
    private byte @Nullable [] request;
    private int filled;
    private boolean hasReadRequest;

    private record Chunk(ByteBuf bytes, MemoryUse use) {}

    RequestReader(MemoryAccount memory, Supplier<Owner> owner, Runnable onTooLarge) {
        this.owner = owner;
        this.onTooLarge = onTooLarge;
        this.memory = memory;
    }

    /** Makes the bytes available to {@link #poll} until {@link #endRead}. */
    void beginRead(ByteBuf bytes) {
        arrived = bytes;
    }

    /** Keeps the bytes that were not polled. Returns false if the budget has no room for them. */
    boolean endRead() {
        ByteBuf rest = arrived;
        arrived = null;
        if (rest == null || !rest.isReadable()) {
            return true;
        }
        MemoryUse use = MemoryUse.REQUESTS;
        if (!memory.tryCharge(use, owner.get(), rest.readableBytes())) {
            use = MemoryUse.CONNECTIONS; // so that a connection can wait while other requests fill their budget
            if (!memory.tryCharge(use, owner.get(), rest.readableBytes())) {
                return false;
            }
        }
        byte[] copy = new byte[rest.readableBytes()];
        rest.readBytes(copy);
        return backlog.add(new Chunk(Unpooled.wrappedBuffer(copy), use));
    }

    /**
     * Returns the next request, whose size the caller must release; null if it needs more bytes, or memory.
     *
     * @throws MalformedRequestException if its size is invalid
     * @throws RejectedException if it can never fit into the memory budget
     */
    byte @Nullable [] poll(int bytesMax) {
        for (ByteBuf in = input(); in != null; in = input()) {
            if (sizeBytes < Integer.BYTES) {
                size = size << Byte.SIZE | in.readUnsignedByte();
                if (++sizeBytes == Integer.BYTES && (size < 1 || size > bytesMax)) {
                    if (size > bytesMax && hasReadRequest) { // a first request of that size is another protocol
                        onTooLarge.run();
                    }
                    throw new MalformedRequestException("request size", size, "1.." + bytesMax + " bytes");
                }
                continue;
            }
            byte[] bytes = request;
            if (bytes == null) {
                if (!tryCharge()) {
                    return null;
                }
                bytes = new byte[size];
                request = bytes;
            }
            int length = Math.min(size - filled, in.readableBytes());
            in.readBytes(bytes, filled, length);
            filled += length;
            if (filled == size) {
                hasReadRequest = true;
                request = null;
                size = 0;
                sizeBytes = 0;
                filled = 0;
                return bytes;
            }
        }
        return null;
    }

    private boolean tryCharge() {
        long bytesMax = memory.budget().sizeBytes() * BUDGET_PERCENT_MAX / 100;
        if (size > bytesMax) {
            onTooLarge.run();
            throw new RejectedException(
                    ErrorCode.TOO_LARGE,
                    "request size: " + size + " (expected: at most " + bytesMax + " bytes, which is "
                            + BUDGET_PERCENT_MAX + " % of " + MemoryBudget.SETTING + "; raise the heap, TERN_HEAP)");
        }
        // Requests that filled the budget would leave no room to execute any of them.
        long spareBytes = Math.min(size, SPARE_BYTES_MAX);
        Owner client = owner.get();
        boolean isAdmitted = memory.tryCharge(MemoryUse.REQUESTS, client, size + spareBytes);
        if (isAdmitted) {
            memory.release(MemoryUse.REQUESTS, client, spareBytes);
        }
        return isAdmitted;
    }

    private @Nullable ByteBuf input() {
        while (!backlog.isEmpty() && !backlog.element().bytes.isReadable()) {
            release(backlog.remove());
        }
        ByteBuf next = backlog.isEmpty() ? arrived : backlog.element().bytes;
        return next != null && next.isReadable() ? next : null;
    }

    private void release(Chunk chunk) {
        memory.release(chunk.use, owner.get(), chunk.bytes.capacity());
    }

    boolean hasUnreadBytes() {
        return input() != null;
    }

    /** Returns whether a request has begun to arrive. */
    boolean isIncomplete() {
        return sizeBytes > 0;
    }

    void close() {
        backlog.forEach(this::release);
        backlog.clear();
        arrived = null;
        if (request != null) {
            memory.release(MemoryUse.REQUESTS, owner.get(), size);
            request = null;
        }
    }
}
