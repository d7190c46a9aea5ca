package io.ternmq.grpc;

import io.grpc.Attributes;
import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannel;
import io.ternmq.grpc.call.CallLimiter;
import io.ternmq.grpc.call.CallLoop;
import io.ternmq.grpc.call.GrpcConnection;
import io.ternmq.grpc.call.InboundBytes;
import io.ternmq.grpc.gateway.GrpcGateway;
import io.ternmq.grpc.route.RouteHandlers;
import io.ternmq.grpc.tls.TlsContexts;
import io.ternmq.grpc.tls.TlsOrPlain;
import io.ternmq.node.gateway.ShardDialer;
import io.ternmq.node.messaging.ShardMessaging;
import io.ternmq.protocol.access.Authenticator;
import io.ternmq.protocol.limit.ClientThrottles;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.limit.Rate;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.net.CannotListenException;
import io.ternmq.protocol.net.EventLoops;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves RocketMQ v5 gRPC clients, of one shard or as a gateway, on the node's event loops and no other threads. */
public final class GrpcServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcServer.class);

    /** The shortest keep-alive ping interval permitted to clients. RocketMQ's clients ping every 30 seconds. */
    private static final long CLIENT_PING_MS_MIN = 5_000;

    private static final long PING_MS = 60_000;
    private static final long PING_TIMEOUT_MS = 20_000;
    private static final long CLOSE_MS_MAX = 2_000;
    private static final int BACKLOG = 1_024;

    /** The estimated heap size of an idle HTTP/2 connection, including its header tables and TLS state. */
    private static final int CONNECTION_BYTES = 24 * 1024;

    /** Compression is disabled: no RocketMQ client uses it, and the decompressed size is unknown in advance. */
    private static final DecompressorRegistry UNCOMPRESSED =
            DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false);

    private final ClientErrorLogFilter clientErrorLogFilter;
    private final EventLoops eventLoops;
    private final Map<EventLoop, CallLoop> loops = new ConcurrentHashMap<>();
    private final Map<GrpcConnection, Boolean> connections = new ConcurrentHashMap<>();
    private final AtomicInteger connectionCount = new AtomicInteger();
    private volatile boolean isClosing;
    private volatile Rate sendRate;
    private volatile int connectionsMax;
    private final MemoryLimit memory;
    private final Host host;
    private final EpochClock clock;
    private final Authenticator authentication;
    private final TlsOrPlain negotiator;
    private final Server server;
    private volatile @Nullable ServerChannel listener;

    /**
     * The shard or the node that a server runs on.
     *
     * @param charge charges a connection's bytes, and returns null or the reason why they do not fit
     */
    private record Host(
            MemoryAccount memory,
            IntFunction<@Nullable String> charge,
            IntConsumer release,
            EpochClock clock,
            Authenticator authentication,
            Executor background) {}

    private GrpcServer(
            GrpcSettings settings,
            Host host,
            Function<InboundBytes, ServerServiceDefinition> service,
            EventLoops eventLoops) {

        this.sendRate = settings.sendRate();
        this.connectionsMax = settings.limits().connectionsMax();
        this.memory = new MemoryLimit(
                settings.limits().outboundBytesMax(), settings.limits().outboundBytesMax(), host.memory());
        this.host = host;
        this.clock = host.clock();
        this.authentication = host.authentication();
        RateLimitedLog warnings = new RateLimitedLog(LOG, host.clock());
        this.clientErrorLogFilter = ClientErrorLogFilter.install(line -> warnings.warn("garbage", line));
        this.eventLoops = eventLoops;
        for (EventLoop loop : eventLoops.loops()) {
            loops.put(loop, new CallLoop(loop, settings.limits().stalledMs()));
        }
        this.negotiator = new TlsOrPlain(
                new TlsContexts(settings.tls(), clock),
                settings.tls().isRequired(),
                host.background(),
                this::onNewConnection);
        GrpcLimits limits = settings.limits();
        InboundBytes inbound = new InboundBytes(limits.inboundBytesMax(), limits.busyBytesMax(), host.memory());
        CallLimiter calls = new CallLimiter(limits.callsMax(), host.memory());
        this.server = NettyServerBuilder.forAddress(new InetSocketAddress(settings.host(), settings.port()))
                .bossEventLoopGroup(eventLoops.group())
                .workerEventLoopGroup(eventLoops.group())
                .channelFactory(this::newListener)
                .withOption(ChannelOption.SO_BACKLOG, BACKLOG)
                .withChildOption(ChannelOption.TCP_NODELAY, true)
                .directExecutor()
                .decompressorRegistry(UNCOMPRESSED)
                .protocolNegotiator(negotiator)
                .addStreamTracerFactory(inbound)
                .addStreamTracerFactory(calls)
                .intercept(calls)
                .maxConcurrentCallsPerConnection(limits.callsPerConnectionMax())
                .maxInboundMessageSize(limits.messageBytesMax())
                .maxInboundMetadataSize(limits.metadataBytesMax())
                .maxConnectionIdle(limits.idleMs(), TimeUnit.MILLISECONDS)
                .permitKeepAliveTime(CLIENT_PING_MS_MIN, TimeUnit.MILLISECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(PING_MS, TimeUnit.MILLISECONDS)
                .keepAliveTimeout(PING_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .addService(service.apply(inbound))
                .build();
    }

    /**
     * Starts the server.
     *
     * @throws CannotListenException if the port is in use or the address is not local
     */
    public static GrpcServer start(GrpcSettings settings, ShardMessaging messaging, EventLoops eventLoops) {
        var host = new Host(
                messaging.memory(),
                messaging::chargeConnection,
                messaging::releaseConnection,
                messaging.clock(),
                messaging.authentication(),
                messaging::offload);
        return listen(
                settings,
                new GrpcServer(
                        settings, host, inbound -> MessagingMethods.define(settings, messaging, inbound), eventLoops));
    }

    /**
     * Starts a gateway server, which forwards calls to all shards.
     *
     * @throws CannotListenException if the port is in use or the address is not local
     */
    public static GrpcServer startGateway(GrpcSettings settings, ShardDialer dialer, EventLoops eventLoops) {
        var host = new Host(
                dialer.memory(),
                dialer::chargeConnection,
                dialer::releaseConnection,
                dialer.clock(),
                dialer.authentication(),
                dialer::offload);
        var advertised = RouteHandlers.endpoints(settings.advertisedHost(), settings.port());
        return listen(
                settings,
                new GrpcServer(settings, host, inbound -> GrpcGateway.define(dialer, advertised, inbound), eventLoops));
    }

    private static GrpcServer listen(GrpcSettings settings, GrpcServer started) {
        try {
            started.server.start();
            return started;
        } catch (IOException e) {
            started.close();
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new CannotListenException(settings.host(), settings.port(), cause);
        }
    }

    /** Changes the maximum number of connections, and the send rate of open and future ones. Thread-safe. */
    public void setLimits(int newConnectionsMax, Rate rate) {
        connectionsMax = newConnectionsMax;
        sendRate = rate;
        connections.keySet().forEach(connection -> connection.throttles().setSendRate(rate, clock.time()));
    }

    private ServerChannel newListener() {
        ServerChannel created = eventLoops.serverChannels().newChannel();
        listener = created;
        return created;
    }

    /** Serves a tunnel from a gateway as if the port had accepted it. Callable from any thread. */
    public void adopt(Channel tunnel) {
        Objects.requireNonNull(listener).pipeline().fireChannelRead(tunnel);
    }

    public int port() {
        return server.getPort();
    }

    /**
     * Closes all current and future connections so that clients fail over to another node. Later responses are
     * discarded. Non-blocking; callable from any thread.
     */
    public void disconnectClients() {
        isClosing = true;
        connections.keySet().forEach(GrpcConnection::close);
    }

    /** Stops accepting connections, then closes all open ones. In-flight calls get no response. */
    @Override
    public void close() {
        server.shutdown();
        disconnectClients();
        server.shutdownNow();
        try {
            boolean unused = server.awaitTermination(CLOSE_MS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        loops.values().forEach(CallLoop::close);
        eventLoops.awaitPoll();
        clientErrorLogFilter.close();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // An excess connection is just closed; nothing depends on the result.
    private Attributes onNewConnection(Channel channel) {
        CallLoop loop = Objects.requireNonNull(loops.get(channel.eventLoop()));
        ClientThrottles throttles = new ClientThrottles(sendRate, clock.time());
        GrpcConnection connection = new GrpcConnection(channel, loop, throttles, memory.newShare(), authentication);
        connections.put(connection, true);
        throttles.setSendRate(sendRate, clock.time()); // in case the rate changed before the connection was registered
        boolean isCharged = host.charge().apply(CONNECTION_BYTES) == null;
        if (!isCharged) {
            connection.close();
        }
        if (connectionCount.incrementAndGet() > connectionsMax || isClosing) {
            connection.close();
        }
        channel.closeFuture().addListener(closed -> {
            connections.remove(connection);
            connection.memory().close();
            connectionCount.decrementAndGet();
            if (isCharged) {
                host.release().accept(CONNECTION_BYTES);
            }
        });
        return Attributes.newBuilder().set(GrpcConnection.KEY, connection).build();
    }
}
