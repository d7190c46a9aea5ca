package io.ternmq.protocol.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOutboundBuffer;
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

    private int firstMessage;
    private long firstWrittenBytes;

    WriteProgress() {}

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

    /**
     * Returns whether the peer has taken bytes since the previous call, which was {@code passedMs} ago. May write
     * flushed bytes, and so change the channel's writability.
     */
    boolean hasAdvanced(Channel channel, long passedMs) {
        if (channel.isActive() && channel.unsafe() instanceof AbstractNioChannel.NioUnsafe socket) {
            socket.forceFlush();
        }
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        if (unsent == null || !channel.isActive()) {
            return false;
        }
        int message = System.identityHashCode(unsent.current());
        long writtenBytes = unsent.currentProgress();
        boolean hasAdvanced = message != firstMessage || writtenBytes != firstWrittenBytes;
        firstMessage = message;
        firstWrittenBytes = writtenBytes;
        return hasAdvanced || (isEpoll(channel) && hasSent(channel, passedMs));
    }

    private static boolean hasSent(Channel channel, long withinMs) {
        try {
            return ((EpollSocketChannel) channel).tcpInfo().lastDataSent() <= withinMs;
        } catch (ChannelException closed) {
            return false;
        }
    }
}
