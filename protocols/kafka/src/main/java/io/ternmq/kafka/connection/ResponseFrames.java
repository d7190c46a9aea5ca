package io.ternmq.kafka.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Turns responses into the buffers that a socket writes. */
final class ResponseFrames {
    /** The largest buffer that Netty caches per thread. A single large buffer would be allocated each time. */
    static final int PIECE_BYTES = 32 * 1024;

    private ResponseFrames() {}

    /** A frame with slices of a fetch's memory, which it frees once the socket or TLS has consumed it. */
    private static final class Frame extends CompositeByteBuf {
        private final @Nullable FetchMemory memory;

        Frame(ByteBufAllocator allocator, @Nullable FetchMemory memory) {
            super(allocator, true, Integer.MAX_VALUE);
            this.memory = memory;
        }

        @Override
        protected void deallocate() {
            super.deallocate();
            if (memory != null) {
                memory.free();
            }
        }
    }

    /**
     * Returns the response after its length. Copies its parts that are on the heap.
     *
     * @param memory holds its other parts; is freed with the frame, or now if there are none
     */
    static ByteBuf of(ByteBuf response, @Nullable FetchMemory memory, ByteBufAllocator allocator) {
        int bytes = response.readableBytes();
        ByteBuffer[] parts = response.nioBuffers();
        boolean hasSlices = Arrays.stream(parts).anyMatch(ByteBuffer::isDirect);
        if (!hasSlices && memory != null) {
            memory.free();
        }
        if (!hasSlices && Integer.BYTES + bytes <= PIECE_BYTES) {
            return allocator.ioBuffer(Integer.BYTES + bytes).writeInt(bytes).writeBytes(response);
        }
        var frame = new Frame(allocator, memory);
        try {
            frame.addComponent(true, allocator.ioBuffer(Integer.BYTES).writeInt(bytes));
            for (ByteBuffer part : parts) {
                if (part.isDirect()) {
                    frame.addComponent(true, Unpooled.wrappedBuffer(part));
                } else {
                    addCopy(frame, part);
                }
            }
            return frame.retain();
        } finally {
            frame.release();
        }
    }

    private static void addCopy(CompositeByteBuf frame, ByteBuffer part) {
        for (int at = part.position(); at < part.limit(); at += PIECE_BYTES) {
            int bytes = Math.min(part.limit() - at, PIECE_BYTES);
            frame.addComponent(true, frame.alloc().ioBuffer(bytes).writeBytes(part.slice(at, bytes)));
        }
    }

    /** Returns the direct memory that a frame occupies. Call after {@link #of}. */
    static long heldBytes(ByteBuf frame, @Nullable FetchMemory memory) {
        long bytes = memory == null ? 0 : memory.capacityBytes();
        return Math.max(bytes, frame.readableBytes());
    }
}
