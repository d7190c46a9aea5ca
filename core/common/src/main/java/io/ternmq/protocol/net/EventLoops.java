package io.ternmq.protocol.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The event loops of a node, shared by its protocols and shards. Only their creator closes them. */
public record EventLoops(
        EventLoopGroup group, ChannelFactory<? extends ServerChannel> serverChannels, ByteBufAllocator allocator)
        implements AutoCloseable {
    private static final int PAGE_BYTES = 8 * 1024;
    /** Makes the allocator use 1 MiB chunks, because the process has little memory and larger buffers are rare. */
    private static final int CHUNK_ORDER = 7;

    private static final int SMALL_CACHE = 256;
    private static final int NORMAL_CACHE = 64;
    private static final long CLOSE_MS_MAX = 2_000;
    private static final long IDLE_SLEEP_MS = 10_000;
    private static final int BACKLOG = 1024;

    public static EventLoops of(EventLoopGroup group, ChannelFactory<? extends ServerChannel> serverChannels) {
        int arenas = loops(group).size() + 1;
        return new EventLoops(
                group,
                serverChannels,
                new PooledByteBufAllocator(true, 0, arenas, PAGE_BYTES, CHUNK_ORDER, SMALL_CACHE, NORMAL_CACHE, true));
    }

    /**
     * Lets idle loops sleep for ten seconds, and starts their threads. Netty wakes a loop every second unless it has a
     * scheduled task, and on an idle server those wake-ups are most of the work.
     */
    public static void sleepLonger(EventLoopGroup group) {
        group.forEach(loop -> {
            var _ = loop.scheduleWithFixedDelay(() -> {}, IDLE_SLEEP_MS, IDLE_SLEEP_MS, TimeUnit.MILLISECONDS);
        });
    }

    public List<EventLoop> loops() {
        return loops(group);
    }

    private static List<EventLoop> loops(EventLoopGroup group) {
        List<EventLoop> loops = new ArrayList<>();
        group.forEach(loop -> loops.add((EventLoop) loop));
        return loops;
    }

    /**
     * Binds a port whose connections run on these loops.
     *
     * @param accepts false leaves connections in the backlog until the returned channel is set to auto-read
     * @throws CannotListenException if the port is in use or the address is not local
     */
    public Channel listen(
            String host, int port, WriteBufferWaterMark waterMark, boolean accepts, Consumer<Channel> initializer) {
        ChannelFuture binding = new ServerBootstrap()
                .group(group)
                .channelFactory(serverChannels)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.AUTO_READ, accepts)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.ALLOCATOR, allocator)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        initializer.accept(channel);
                    }
                })
                .bind(new InetSocketAddress(host, port))
                .awaitUninterruptibly();
        if (!binding.isSuccess()) {
            throw new CannotListenException(host, port, binding.cause());
        }
        return binding.channel();
    }

    /**
     * Waits until every event loop has polled its connections once more. NIO releases a closed port only at that poll.
     * Do not call this method on an event loop.
     */
    public void awaitPoll() {
        awaitPoll(group);
    }

    public static void awaitPoll(EventLoopGroup group) {
        loops(group).stream()
                .map(EventLoops::afterNextPoll)
                .toList()
                .forEach(polled -> polled.awaitUninterruptibly(CLOSE_MS_MAX));
    }

    /**
     * Schedules the timer from the event loop itself. If another thread scheduled it, the timer might already be due
     * when the loop sees it, and would then run before the next I/O poll.
     */
    private static Future<Boolean> afterNextPoll(EventLoop loop) {
        Promise<Boolean> polled = loop.newPromise();
        loop.execute(() -> {
            var _ = loop.schedule(() -> polled.trySuccess(true), 1, TimeUnit.MILLISECONDS);
        });
        return polled;
    }

    @Override
    public void close() {
        group.shutdownGracefully(0, CLOSE_MS_MAX, TimeUnit.MILLISECONDS).awaitUninterruptibly();
    }
}
