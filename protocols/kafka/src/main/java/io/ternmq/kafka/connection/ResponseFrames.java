package io.ternmq.kafka.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;

/** Copies responses into the buffers that a socket writes. */
final class ResponseFrames {
    /** The largest buffer that Netty caches per thread. A single large buffer would be allocated each time. */
    static final int PIECE_BYTES = 32 * 1024;

    private ResponseFrames() {}

    /** Consumes the response, and returns it after its length. */
    static ByteBuf copyOf(ByteBuf response, ByteBufAllocator allocator) {
        int bytes = response.readableBytes();
        int firstBytes = Math.min(bytes, PIECE_BYTES - Integer.BYTES);
        ByteBuf first =
                allocator.ioBuffer(Integer.BYTES + firstBytes).writeInt(bytes).writeBytes(response, firstBytes);
        if (firstBytes == bytes) {
            return first;
        }
        CompositeByteBuf frame =
                allocator.compositeDirectBuffer(Integer.MAX_VALUE).addComponent(true, first);
        try {
            while (response.isReadable()) {
                int pieceBytes = Math.min(response.readableBytes(), PIECE_BYTES);
                frame.addComponent(true, allocator.ioBuffer(PIECE_BYTES).writeBytes(response, pieceBytes));
            }
            return frame.retain();
        } finally {
            frame.release();
        }
    }
}
