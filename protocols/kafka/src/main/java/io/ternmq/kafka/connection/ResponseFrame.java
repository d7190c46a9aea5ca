package io.ternmq.kafka.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.ternmq.kafka.codec.WireOutput;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A response after its length, as the pieces that a socket writes. Each is built on demand, so that the first is sent
 * at once. Parts on the heap are copied, and the others only in a small response. Not thread-safe.
 *
 * <p>A piece has at most 60 KiB. During a larger write, the consumer waits with an empty buffer, probably because Linux
 * defers its TCP acknowledgements meanwhile. TLS also encrypts a whole piece before it sends any of it.
 */
final class ResponseFrame implements AutoCloseable {
    /**
     * A consumer waits during a larger write: Linux handles no acknowledgement while it copies into a socket, and TLS
     * encrypts all of a flush before it sends any. This much fits into one offloaded TCP segment.
     */
    static final int PIECE_BYTES = 60 * 1024;

    /** The largest buffer that Netty caches per thread. A larger one would be allocated each time. */
    static final int COPY_BYTES_MAX = 32 * 1024;

    /** Up to this size, copying records costs less than the composite buffer that avoids the copy. */
    private static final int COPIED_RECORDS_BYTES_MAX = 2 * 1024;

    private final Iterator<ByteBuffer> parts;
    private final @Nullable FetchMemory memory;
    private final ByteBufAllocator allocator;
    private final boolean isOneCopy;
    private final long heldBytes;
    private ByteBuffer part;
    private int remainingBytes;

    /** Keeps the memory from being reused until the socket or TLS has consumed its slices. */
    private static final class Piece extends CompositeByteBuf {
        private final @Nullable FetchMemory memory;

        Piece(ByteBufAllocator allocator, @Nullable FetchMemory memory) {
            super(allocator, true, Integer.MAX_VALUE);
            this.memory = memory;
            if (memory != null) {
                memory.pin();
            }
        }

        @Override
        protected void deallocate() {
            super.deallocate();
            if (memory != null) {
                memory.unpin();
            }
        }
    }

    /** @param memory holds the direct parts; is freed with their last piece, or now if there are none */
    ResponseFrame(List<ByteBuffer> response, @Nullable FetchMemory memory, ByteBufAllocator allocator) {
        int bytes = WireOutput.sizeBytes(response);
        boolean hasSlices = false;
        for (ByteBuffer each : response) {
            hasSlices |= each.isDirect();
        }
        if (!hasSlices && memory != null) {
            memory.free();
        }
        this.parts = response.iterator();
        this.memory = memory;
        this.allocator = allocator;
        this.part = ByteBuffer.allocate(Integer.BYTES).putInt(0, bytes);
        this.remainingBytes = Integer.BYTES + bytes;
        this.isOneCopy = remainingBytes <= (hasSlices ? COPIED_RECORDS_BYTES_MAX : COPY_BYTES_MAX);
        this.heldBytes = Math.max(remainingBytes, memory == null ? 0 : memory.capacityBytes());
    }

    /** Returns the direct memory that all pieces occupy. */
    long heldBytes() {
        return heldBytes;
    }

    boolean hasNext() {
        return remainingBytes > 0;
    }

    /** The caller must release the piece. */
    ByteBuf next() {
        if (isOneCopy) {
            ByteBuf whole = allocator.ioBuffer(remainingBytes);
            while (hasNext()) {
                whole.writeBytes(take(COPY_BYTES_MAX));
            }
            return whole;
        }
        var piece = new Piece(allocator, memory);
        try {
            while (hasNext() && piece.readableBytes() < PIECE_BYTES) {
                ByteBuffer slice = take(PIECE_BYTES - piece.readableBytes());
                piece.addComponent(
                        true,
                        slice.isDirect()
                                ? Unpooled.wrappedBuffer(slice)
                                : allocator.ioBuffer(slice.remaining()).writeBytes(slice));
            }
            return piece.retain();
        } finally {
            piece.release();
        }
    }

    private ByteBuffer take(int bytesMax) {
        while (!part.hasRemaining()) {
            part = parts.next().duplicate();
        }
        int bytes = Math.min(part.remaining(), part.isDirect() ? bytesMax : Math.min(bytesMax, COPY_BYTES_MAX));
        ByteBuffer slice = part.slice(part.position(), bytes);
        part.position(part.position() + bytes);
        remainingBytes -= bytes;
        return slice;
    }

    @Override
    public void close() {
        if (memory != null) {
            memory.free();
        }
    }
}
