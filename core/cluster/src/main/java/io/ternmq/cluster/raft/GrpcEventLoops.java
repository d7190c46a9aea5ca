package io.ternmq.cluster.raft;

import io.ternmq.cluster.peer.RatisThreads;
import java.lang.reflect.Method;
import org.apache.ratis.thirdparty.io.grpc.internal.ObjectPool;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.bootstrap.Bootstrap;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.WriteBufferWaterMark;
import org.apache.ratis.util.NettyUtils;

/** Borrows gRPC's event loops and buffers, so that append connections need no threads or arenas of their own. */
final class GrpcEventLoops {
    /** The write buffer limits of a connection. Ratis pauses sending to a follower while they are exceeded. */
    private static final WriteBufferWaterMark UNSENT_BYTES = new WriteBufferWaterMark(512 * 1024, 1024 * 1024);

    /** gRPC's event loops. They are never released; their threads are daemons. */
    private static final EventLoopGroup LOOPS = (EventLoopGroup)
            RatisThreads.read(NettyChannelBuilder.forTarget("unused"), "eventLoopGroupPool", ObjectPool.class)
                    .getObject();

    private static final ByteBufAllocator ALLOCATOR = allocator();

    private GrpcEventLoops() {}

    static Bootstrap bootstrap() {
        return new Bootstrap()
                .group(LOOPS)
                .channel(NettyUtils.getSocketChannelClass(LOOPS))
                .option(ChannelOption.ALLOCATOR, ALLOCATOR)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, UNSENT_BYTES);
    }

    private static ByteBufAllocator allocator() {
        try {
            Method shared = Class.forName(NettyChannelBuilder.class.getPackageName() + ".Utils")
                    .getMethod("getByteBufAllocator", boolean.class);
            shared.setAccessible(true);
            return (ByteBufAllocator) shared.invoke(null, false);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "gRPC's allocator: not accessible (expected: the version of Apache Ratis that TernMQ ships with)",
                    e);
        }
    }
}
