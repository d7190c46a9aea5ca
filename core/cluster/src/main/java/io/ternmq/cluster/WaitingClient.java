package io.ternmq.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what a client has sent while nobody leads, and forgets it when the client goes away: it asks another node, and its request must not be
 * worked on a second time. That is only noticed by reading. Channel's event loop.
 */
final class WaitingClient extends ChannelInboundHandlerAdapter {
    private static final int BYTES_MAX = 64 * 1024;
    private static final long ALL_BYTES_MAX = 8 * 1024 * 1024;

    private final AtomicLong allBytes;
    private final Queue<ByteBuf> parts = new ArrayDeque<>();
    private int bytes;

    /** @param allBytes what all waiting clients have sent; with too much of it nobody is read any more */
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
        forget();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        forget();
    }

    private void forget() {
        for (ByteBuf part = parts.poll(); part != null; part = parts.poll()) {
            part.release();
        }
        release();
    }

    private void release() {
        allBytes.addAndGet(-bytes);
        bytes = 0;
    }

    /** @return whether it has sent something, and the first part matches */
    boolean beginsWith(Predicate<ByteBuf> test) {
        ByteBuf first = parts.peek();
        return first != null && test.test(first);
    }

    /** @return the next part of what it has sent, which belongs to the caller; null after the last one */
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
        var unused = context.close();
    }
}
