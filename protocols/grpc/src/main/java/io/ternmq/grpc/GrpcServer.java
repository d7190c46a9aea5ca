package io.ternmq.grpc;

import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.HandlerRegistry;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannel;
import io.ternmq.grpc.call.CallLimiter;
import io.ternmq.grpc.call.ConnectionAttributes;
import io.ternmq.grpc.call.GrpcConnection;
import io.ternmq.grpc.call.InboundBytes;
import io.ternmq.grpc.gateway.GrpcGateway;
import io.ternmq.grpc.route.RouteHandlers;
import io.ternmq.grpc.tls.TlsContexts;
import io.ternmq.grpc.tls.TlsOrPlain;
import io.ternmq.node.CallerLoop;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.SiteGate;
import io.ternmq.node.gateway.ShardDialer;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.protocol.limit.ClientThrottles;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.limit.Rate;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.net.CannotListenException;
import io.ternmq.protocol.net.ConnectionLimit;
import io.ternmq.protocol.net.EventLoops;
import io.ternmq.protocol.net.UnreadResponses;
import io.ternmq.tls.TlsInitializer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves RocketMQ v5 gRPC clients. It acts either as a gateway to all shards, or as the server of one shard while this
 * node leads that shard. Uses the node's event loops and no other threads.
 */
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
    private final Map<EventLoop, CallerLoop> loops = new ConcurrentHashMap<>();
    private final Map<GrpcConnection, Boolean> connections = new ConcurrentHashMap<>();
    private final ConnectionLimit connectionLimit;
    private final UnreadResponses.Settings readers;
    private volatile boolean isAccepting;
    private volatile Rate sendRate;
    private volatile int connectionsMax;
    private final MemoryLimit memory;
    private final GrpcSettings settings;
    private final Node node;
    private final InboundBytes inbound;
    private final CallLimiter calls;
    private final TlsOrPlain tls;
    private final ConnectionAttributes attributes = new ConnectionAttributes();
    private final Server server;
    private final RateLimitedLog warnings;
    private final Runnable endEviction;
    private boolean isStarted;
    private volatile @Nullable ServerChannel listener;

    /** The gRPC service for the current term as leader; null while this server is not serving. */
    private volatile @Nullable ServerServiceDefinition service;

    /** Creates a server. Its port is bound by the first call of {@code serve}. */
    public GrpcServer(GrpcSettings settings, Node node, EventLoops eventLoops) {

        this.sendRate = settings.sendRate();
        this.connectionsMax = settings.limits().connectionsMax();
        this.memory = new MemoryLimit(
                        settings.limits().outboundBytesMax(), settings.limits().outboundBytesMax(), node.memory())
                .within(node.memory().budget().outbound());
        this.settings = settings;
        this.node = node;
        this.warnings = new RateLimitedLog(LOG, node.clock());
        this.clientErrorLogFilter = ClientErrorLogFilter.install(line -> warnings.warn("garbage", line));
        this.eventLoops = eventLoops;
        for (EventLoop loop : eventLoops.loops()) {
            loops.put(loop, new CallerLoop(loop, () -> {}));
        }
        this.tls = new TlsOrPlain(
                new TlsContexts(settings.tls(), node.clock()), settings.tls().isRequired(), TlsInitializer.OWN_THREAD);
        GrpcLimits limits = settings.limits();
        this.inbound = new InboundBytes(limits.inboundBytesMax(), limits.busyBytesMax(), node.memory());
        String place = "gRPC port " + settings.port();
        inbound.measure(place);
        this.connectionLimit = new ConnectionLimit(node.memory(), () -> connectionsMax, CONNECTION_BYTES);
        connectionLimit.measure(place);
        this.readers = new UnreadResponses.Settings(node.memory(), limits::stalledMs);
        this.calls = new CallLimiter(limits.callsMax(), node.memory());
        calls.measure(place);
        this.server = NettyServerBuilder.forAddress(new InetSocketAddress(settings.host(), settings.port()))
                .bossEventLoopGroup(eventLoops.group())
                .workerEventLoopGroup(eventLoops.group())
                .channelFactory(this::newListener)
                .withOption(ChannelOption.SO_BACKLOG, BACKLOG)
                .withChildOption(ChannelOption.TCP_NODELAY, true)
                .directExecutor()
                .decompressorRegistry(UNCOMPRESSED)
                .addTransportFilter(attributes)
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
                .fallbackHandlerRegistry(new CurrentService())
                .build();
        this.endEviction = node.siteGate().onEviction(() -> connections.keySet().forEach(GrpcConnection::close));
    }

    /**
     * Serves the shard until {@link #resign}.
     *
     * @throws CannotListenException if the port is in use or the address is not local
     */
    public void serve(Messaging messaging, LocalShard shard) {
        serve(new MessagingMethods().define(settings, messaging, shard, inbound));
    }

    /**
     * Serves as a gateway, which forwards calls to all shards.
     *
     * @throws CannotListenException if the port is in use or the address is not local
     */
    public void serve(ShardDialer dialer) {
        serve(GrpcGateway.define(dialer, RouteHandlers.endpoints(settings.advertisedHost(), settings.port()), inbound));
    }

    private void serve(ServerServiceDefinition definition) {
        service = definition;
        calls.reopen();
        isAccepting = true;
        try {
            if (!isStarted) {
                server.start();
                isStarted = true;
            }
        } catch (IOException e) {
            throw new CannotListenException(
                    settings.host(), settings.port(), Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    private final class CurrentService extends HandlerRegistry {
        @Override
        public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
            ServerServiceDefinition current = service;
            return current == null ? null : current.getMethod(name);
        }
    }

    /** Changes the maximum number of connections, and the send rate of open and future ones. Thread-safe. */
    public void setLimits(int newConnectionsMax, Rate rate) {
        connectionsMax = newConnectionsMax;
        sendRate = rate;
        connections
                .keySet()
                .forEach(connection ->
                        connection.throttles().setSendRate(rate, node.clock().time()));
    }

    private ServerChannel newListener() {
        ServerChannel created = eventLoops.serverChannels().newChannel();
        created.pipeline().addLast(new Acceptor());
        listener = created;
        return created;
    }

    /** Sees each new connection before gRPC does, so that our handlers come first in its pipeline. */
    private final class Acceptor extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object accepted) {
            ((Channel) accepted).pipeline().addLast(new ChannelInitializer<>() {
                @Override
                protected void initChannel(Channel connection) {
                    onNewConnection(connection);
                }
            });
            node.proxyProtocol().install((Channel) accepted);
            tls.install((Channel) accepted);
            context.fireChannelRead(accepted);
        }
    }

    /** Handles a tunnel from a gateway like a newly accepted connection. Callable from any thread. */
    public void adopt(Channel tunnel) {
        Objects.requireNonNull(listener).pipeline().fireChannelRead(tunnel);
    }

    public int port() {
        return server.getPort();
    }

    /**
     * Sends GOAWAY, so that clients make further calls on new connections. Call this repeatedly until it returns true,
     * which means that only long polls and streams are left. From then on, calls that crossed the GOAWAY are rejected:
     * their responses could be lost with the connection, and a client would then send a stored message again.
     */
    public boolean retire() {
        if (isAccepting) {
            isAccepting = false;
            connections.keySet().forEach(GrpcConnection::goAway);
            return connections.isEmpty();
        }
        return calls.closeIfIdle();
    }

    /**
     * Closes all connections and rejects new ones, so that clients fail over to another node. Later responses are
     * discarded. Non-blocking; callable from any thread.
     */
    public void disconnectClients() {
        isAccepting = false;
        connections.keySet().forEach(GrpcConnection::close);
    }

    /** Closes the connections; the port stays open. In-flight calls get no response. */
    public void resign() {
        disconnectClients();
        eventLoops.awaitPoll();
        service = null;
    }

    /** Stops accepting connections, then closes all open ones. In-flight calls get no response. */
    @Override
    public void close() {
        endEviction.run();
        server.shutdown();
        disconnectClients();
        server.shutdownNow();
        try {
            var _ = server.awaitTermination(CLOSE_MS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        eventLoops.awaitPoll();
        clientErrorLogFilter.close();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // An excess connection is just closed; nothing depends on the result.
    private void onNewConnection(Channel channel) {
        CallerLoop loop = Objects.requireNonNull(loops.get(channel.eventLoop()));
        ClientThrottles throttles = new ClientThrottles(sendRate, node.clock().time());
        GrpcConnection connection =
                new GrpcConnection(channel, loop, throttles, memory.newShare(), node.authentication(), readers);
        connections.put(connection, true);
        // set the rate again, in case it has just changed
        throttles.setSendRate(sendRate, node.clock().time());
        if (node.siteGate().isClosed()) {
            // An error could carry the reason, but a client tries its next address only if it cannot connect.
            warnings.warn(
                    "fenced", "Closed the gRPC connection from " + channel.remoteAddress() + ": " + SiteGate.REASON);
            connection.close();
        } else if (!connectionLimit.admit(channel) || !isAccepting) {
            connection.close();
        }
        channel.closeFuture().addListener(closed -> {
            connections.remove(connection);
            connection.memory().close();
        });
        attributes.add(connection);
    }
}
