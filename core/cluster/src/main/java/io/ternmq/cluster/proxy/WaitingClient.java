package io.ternmq.cluster.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Buffers a client's bytes while there is no leader. The bytes are discarded if the client disconnects, because the
 * client then retries on another node and its request must not be processed twice. The handler has to keep reading,
 * because a disconnect is detected only by a read. Confined to the channel's event loop.
 */
final class WaitingClient extends ChannelInboundHandlerAdapter {
    private static final int BYTES_MAX = 64 * 1024;
    private static final long ALL_BYTES_MAX = 8 * 1024 * 1024;

    private final AtomicLong allBytes;
    private final Queue<ByteBuf> parts = new ArrayDeque<>();
    private int bytes;

    /** @param allBytes the total buffered for all waiting clients; reading pauses when it exceeds the limit */
    WaitingClient(AtomicLong allBytes) {
        this.allBytes = allBytes;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.read();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object part) {
        ByteBuf read = (ByteBuf) part;
        parts.add(read);
        bytes += read.readableBytes();
        long all = allBytes.addAndGet(read.readableBytes());
        if (bytes < BYTES_MAX && all < ALL_BYTES_MAX) {
            context.read();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        discard();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        discard();
    }

    private void discard() {
        for (ByteBuf part = parts.poll(); part != null; part = parts.poll()) {
            part.release();
        }
        release();
    }

    private void release() {
        allBytes.addAndGet(-bytes);
        bytes = 0;
    }

    /** Returns the next buffered chunk, which the caller must release; null if there is none. */
    @Nullable
    ByteBuf next() {
        ByteBuf part = parts.poll();
        if (part == null) {
            release();
        }
        return part;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        var _ = context.close();
    }
}
