package io.ternmq.client.wire;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ThreadFactory;

/**
 * The Netty transport: native epoll if available, otherwise NIO.
 *
 * @param group the event loops, on daemon threads
 */
record Transport(EventLoopGroup group, Class<? extends Channel> channelType, ByteBufAllocator allocator) {

    /** Uses only classes common to Netty 4.1 and 4.2, because the application chooses the version. */
    @SuppressWarnings("deprecation")
    static Transport open(int threads) {
        ThreadFactory factory = new DefaultThreadFactory("tern-client", true);
        // No conditional expression: newer compilers would record the groups' common superclass, which Netty 4.1 lacks.
        if (NativeAccess.isQuiet() && Epoll.isAvailable()) {
            return new Transport(
                    new EpollEventLoopGroup(threads, factory),
                    EpollSocketChannel.class,
                    PooledByteBufAllocator.DEFAULT);
        }
        return new Transport(
                new NioEventLoopGroup(threads, factory), NioSocketChannel.class, PooledByteBufAllocator.DEFAULT);
    }
}
