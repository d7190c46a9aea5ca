package io.ternmq.client.wire;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.ternmq.Credentials;
import io.ternmq.client.oauth.TokenRenewal;
import io.ternmq.engine.Wakeups;
import io.ternmq.protocol.net.HostResolver;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RemotingFrameDecoder;
import io.ternmq.protocol.remoting.RemotingFrameEncoder;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** The state shared by all connections. Thread-safe. */
final class ConnectionContext {

    /**
     * Limits the channel's write buffer. When the buffer is full, further requests wait in the connection's outbox
     * queue, where they count towards the connection's limits on requests and bytes.
     */
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(512 * 1024, 1024 * 1024);

    /** Allows reads of up to 1 MiB. With Netty's default of 64 KiB, a large response would be copied many times. */
    private static final RecvByteBufAllocator READ_SIZES = new AdaptiveRecvByteBufAllocator(64, 2 * 1024, 1024 * 1024);

    /** Long enough for TCP to repeat a lost SYN once. */
    private static final int ADDRESS_TIMEOUT_MS_MIN = 1_500;

    private final Transport transport;
    private final ConnectionSettings settings;
    private final Optional<ClientTls> tls;
    private final Optional<TokenRenewal> tokens;
    private final NanoClock clock;
    private final long startNs;
    private final HostResolver names = new HostResolver();
    private final PushDispatcher pushDispatcher = new PushDispatcher();
    private final Wakeups wakeups = new Wakeups();
    private final List<ConnectionListener> listeners = new CopyOnWriteArrayList<>();

    ConnectionContext(
            Transport transport,
            ConnectionSettings settings,
            Optional<ClientTls> tls,
            Optional<TokenRenewal> tokens,
            NanoClock clock) {
        this.transport = transport;
        this.settings = settings;
        this.tls = tls;
        this.tokens = tokens;
        this.clock = clock;
        this.startNs = clock.nanoTime();
        tokens.ifPresent(renewal -> renewal.onChanged(() -> listeners.forEach(ConnectionListener::tokenChanged)));
    }

    /** Returns monotonic milliseconds since creation. */
    long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - startNs);
    }

    ConnectionLimits limits() {
        return settings.limits();
    }

    long requestTimeoutMs() {
        return settings.requestTimeout().toMillis();
    }

    ByteBufAllocator allocator() {
        return transport.allocator();
    }

    Wakeups wakeups() {
        return wakeups;
    }

    PushDispatcher pushes() {
        return pushDispatcher;
    }

    List<ConnectionListener> listeners() {
        return listeners;
    }

    /** The response code does not tell a rejected token from a missing right, but the remark does. */
    void onForbidden(@Nullable String remark) {
        if (remark != null && remark.startsWith("token: ")) {
            tokens.ifPresent(TokenRenewal::onRejected);
        }
    }

    RequestWriter newWriter() {
        Optional<Credentials> credentials = tokens.isPresent() ? Optional.empty() : settings.credentials();
        return new RequestWriter(
                allocator(), credentials.map(RequestSigner::new).orElse(null), tokens.orElse(null));
    }

    /** Looks the name up again, off the event loop. */
    CompletableFuture<List<InetAddress>> resolve(String host) {
        return names.resolve(host);
    }

    /** @param addressCount how many addresses of the host share the connect timeout */
    @SuppressWarnings("deprecation") // Netty 4.1 has only this name for the option
    Bootstrap bootstrap(EventLoop loop, ConnectionHandler handler, HostPort address, int addressCount) {
        int totalMs = limits().connectTimeoutMs();
        int timeoutMs = Math.min(totalMs, Math.max(ADDRESS_TIMEOUT_MS_MIN, totalMs / addressCount));
        return new Bootstrap()
                .group(loop)
                .channel(transport.channelType())
                .option(ChannelOption.ALLOCATOR, transport.allocator())
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .option(ChannelOption.RCVBUF_ALLOCATOR, READ_SIZES)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMs)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        tls.ifPresent(how -> channel.pipeline()
                                .addLast(how.handler(channel.alloc(), address, limits().connectTimeoutMs())));
                        channel.pipeline().addLast(new RemotingFrameDecoder(limits().frames()), handler);
                    }
                });
    }

    ByteBuf encodeResponse(RemotingFrame request, PushResponse response) {
        ByteBuf out = transport.allocator().buffer();
        new RemotingFrameEncoder()
                .beginResponse(request.format(), request.opaque(), response.code(), response.remark())
                .end(out, response.body().length);
        return out.writeBytes(response.body());
    }

    void close() {
        names.close();
        tokens.ifPresent(TokenRenewal::close);
    }

    /** Runs a task on the event loop, or runs the fallback if the loop has shut down. */
    void execute(EventLoop loop, Runnable task, Runnable ifEnded) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException ended) {
            ifEnded.run();
        }
    }
}
