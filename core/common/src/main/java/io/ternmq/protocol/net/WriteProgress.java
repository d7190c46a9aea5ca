package io.ternmq.protocol.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelProgressiveFuture;
import io.netty.channel.ChannelProgressiveFutureListener;
import io.netty.channel.ChannelPromise;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.socket.SocketChannel;

/**
 * Tells a peer that reads slowly from one that has stopped. A channel's writability cannot: the kernel reports a socket
 * as writable only once a third of its buffer is free, which can be megabytes. Confined to the channel's event loop.
 */
public final class WriteProgress {
    /** The unsent bytes in the socket of a proxy, which determine how far the proxy reads ahead of its client. */
    private static final long PROXY_UNSENT_BYTES_MAX = 128 * 1024;

    /** A smaller write counts as progress only once it is complete, which saves it a listener. */
    private static final int TRACKED_BYTES_MIN = 16 * 1024;

    private final Channel channel;
    private long lastUnsentBytes;

    /** Starts as true, because the first call has no previous one to compare with. */
    private boolean hasAdvanced = true;

    WriteProgress(Channel channel) {
        this.channel = channel;
    }

    /**
     * Returns the size of the writes that the socket has not taken completely. Netty tells only its distance from a
     * water mark, so the result is inexact if a mark was moved past it since the last write.
     */
    public static long unsentBytes(Channel channel) {
        long roomBytes = channel.bytesBeforeUnwritable();
        if (roomBytes > 0) {
            return channel.config().getWriteBufferHighWaterMark() + 1L - roomBytes;
        }
        long excessBytes = channel.bytesBeforeWritable();
        boolean isClosed = excessBytes == Long.MAX_VALUE;
        return isClosed ? 0 : channel.config().getWriteBufferLowWaterMark() - 1L + excessBytes;
    }

    /** Makes a proxy take bytes from its server at the pace of this client, so that the server sees the progress. */
    public static void expose(Channel client) {
        if (isEpoll(client)) {
            client.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, PROXY_UNSENT_BYTES_MAX);
        }
    }

    /** Loads no class of epoll for other channels, because that library is optional. */
    private static boolean isEpoll(Channel channel) {
        return channel instanceof SocketChannel
                && !(channel instanceof AbstractNioChannel)
                && channel instanceof EpollSocketChannel;
    }

    /** Passes a write on towards the socket. */
    void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        boolean isSmall = message instanceof ByteBuf bytes && bytes.readableBytes() < TRACKED_BYTES_MIN;
        observe();
        var _ = context.write(
                message, isSmall ? promise : context.newProgressivePromise().addListener(new LargeWrite(promise)));
        observe();
    }

    private void observe() {
        long unsentBytes = unsentBytes(channel);
        hasAdvanced |= unsentBytes < lastUnsentBytes;
        lastUnsentBytes = unsentBytes;
    }

    /**
     * Returns whether the peer has taken bytes since the previous call, which was {@code passedMs} ago. May write
     * flushed bytes, and so change the channel's writability.
     */
    boolean hasAdvanced(long passedMs) {
        if (channel instanceof NioListener.Accepted socket && socket.isActive()) {
            socket.stopWaitingForRoom();
            socket.pipeline().firstContext().flush();
        }
        observe();
        boolean hasWritten = hasAdvanced;
        hasAdvanced = false;
        return channel.isActive() && (hasWritten || (isEpoll(channel) && hasSent(passedMs)));
    }

    private boolean hasSent(long withinMs) {
        try {
            return ((EpollSocketChannel) channel).tcpInfo().lastDataSent() <= withinMs;
        } catch (ChannelException closed) {
            return false;
        }
    }

    private final class LargeWrite implements ChannelProgressiveFutureListener {
        private final ChannelPromise promise;
        private long writtenBytes;

        LargeWrite(ChannelPromise promise) {
            this.promise = promise;
        }

        @Override
        public void operationProgressed(ChannelProgressiveFuture write, long progress, long total) {
            hasAdvanced |= progress > writtenBytes;
            writtenBytes = progress;
        }

        @Override
        public void operationComplete(ChannelProgressiveFuture write) {
            if (write.isSuccess()) {
                promise.trySuccess();
            } else {
                promise.tryFailure(write.cause());
            }
        }
    }
}
