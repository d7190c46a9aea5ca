package io.ternmq.mqtt;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.connection.MqttConnections;
import io.ternmq.mqtt.connection.PacketReader;
import io.ternmq.mqtt.session.MqttSessions;
import io.ternmq.node.LocalShard;
import io.ternmq.node.admin.local.ShardMqtt;
import io.ternmq.node.gateway.Tunnels;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.node.pubsub.PubSub;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.net.CannotListenException;
import io.ternmq.protocol.net.EventLoops;
import io.ternmq.tls.TlsDetector;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves MQTT clients on a single event loop. Its state is created lazily on the first connection, or at startup if
 * there are persistent sessions to resume.
 */
public final class MqttServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MqttServer.class);
    private static final int BACKLOG = 1_024;

    /** Reads are kept small, to limit how many bytes a paused connection has buffered. */
    private static final int READ_BYTES_MAX = 32 * 1024;

    private static final int READ_BYTES_INITIAL = 2 * 1024;
    private static final int READ_BYTES_MIN = 64;
    private static final long SWEEP_MS = 1_000;
    private static final long CLOSE_MS_MAX = 2_000;

    private final MqttSettings settings;
    private final LocalShard shard;
    private final Messaging messaging;
    private final MultiThreadIoEventLoopGroup group;
    private final EventLoop loop;
    private final TlsDetector tls;
    private final Tunnels tunnels;
    private final ShardMqtt administration;
    private final List<Channel> listeners = new ArrayList<>();
    /** Null until first needed. Confined to the event loop. */
    private @Nullable MqttConnections mqttConnections;

    private volatile MqttConnectionLimits limits;

    private MqttServer(MqttSettings settings, LocalShard shard, Messaging messaging) {
        this.settings = settings;
        this.limits = settings.connections();
        this.shard = shard;
        this.messaging = messaging;
        this.administration = shard.service(ShardMqtt.class);
        this.tunnels = shard.service(Tunnels.class);
        var node = shard.node();
        IoHandlerFactory handlers = Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        this.group = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("tern-mqtt"), handlers);
        this.loop = (EventLoop) group.iterator().next();
        RateLimitedLog warnings = new RateLimitedLog(LOG, node::timeMs);
        this.tls =
                new TlsDetector(settings.tls(), node::timeMs, node::offload, line -> warnings.warn("plain text", line));
    }

    /**
     * Starts the server.
     *
     * @param sharedListeners creates the listeners of fixed ports that the node keeps open; null if it keeps none
     * @throws CannotListenException if a port is in use and has no fallback, or the address is not local
     */
    public static MqttServer start(
            MqttSettings settings,
            LocalShard shard,
            Messaging messaging,
            @Nullable ChannelFactory<? extends ServerChannel> sharedListeners) {
        MqttServer server = new MqttServer(settings, shard, messaging);
        try {
            if (PubSub.hasState(shard)) {
                server.loop.submit(server::connections).syncUninterruptibly();
            }
            server.listen(sharedListeners);
            server.tunnels.listen(Tunnels.MQTT, server::adopt);
            String host = shard.identity().address().replaceFirst("\\d+$", "");
            List<String> addresses =
                    server.ports().stream().map(port -> host + port).toList();
            server.administration.set(
                    new MqttAdministration(server.loop, server::connections, () -> server.mqttConnections, addresses));
            return server;
        } catch (RuntimeException failure) {
            server.close();
            throw failure;
        }
    }

    /** Changes the connection count and stall limits of open and future connections. Thread-safe. */
    public void setLimits(int connectionsMax, long stalledMs) {
        MqttConnectionLimits newLimits = limits.with(connectionsMax, stalledMs, limits.topicAliasesMax());
        if (newLimits.equals(limits)) {
            return;
        }
        limits = newLimits;
        loop.execute(() -> {
            if (mqttConnections != null) {
                mqttConnections.setLimits(newLimits);
            }
        });
    }

    private MqttConnections connections() {
        MqttConnections current = mqttConnections;
        if (current == null) {
            PubSub pubSub = new PubSub(shard, loop, settings.isExposed(), settings.topics());
            MqttConnections created =
                    new MqttConnections(pubSub, limits, new MqttSessions(pubSub, messaging, settings.sessions()));
            Future<?> unused = loop.scheduleWithFixedDelay(created::sweep, SWEEP_MS, SWEEP_MS, TimeUnit.MILLISECONDS);
            mqttConnections = created;
            current = created;
        }
        return current;
    }

    private void listen(@Nullable ChannelFactory<? extends ServerChannel> sharedListeners) {
        EventLoops.sleepLonger(group);
        int highBytes = settings.connections().writeHighBytes();
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(group)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator(READ_BYTES_MIN, READ_BYTES_INITIAL, READ_BYTES_MAX))
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, new WriteBufferWaterMark(highBytes / 2, highBytes))
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(tls.newHandler());
                        PacketReader.addTo(channel, connections());
                    }
                });
        ChannelFactory<ServerChannel> sockets =
                Epoll.isAvailable() ? EpollServerSocketChannel::new : NioServerSocketChannel::new;
        for (int port : settings.ports()) {
            boolean isFixed = port != 0 && !settings.fallsBackToFreePort();
            ServerBootstrap forPort =
                    bootstrap.clone().channelFactory(isFixed && sharedListeners != null ? sharedListeners : sockets);
            ChannelFuture binding = bind(forPort, port);
            if (!binding.isSuccess() && settings.fallsBackToFreePort()) {
                binding = bind(forPort, 0);
            }
            if (!binding.isSuccess()) {
                throw new CannotListenException(settings.host(), port, binding.cause());
            }
            listeners.add(binding.channel());
        }
    }

    /** Accepts a client of the HTTP port, on this node or another. Callable from any thread. */
    void adopt(Channel tunnel) {
        int highBytes = settings.connections().writeHighBytes();
        tunnel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(highBytes / 2, highBytes));
        tunnel.pipeline().addLast(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                PacketReader.addTo(channel, connections());
            }
        });
        var unused = loop.register(tunnel);
    }

    private ChannelFuture bind(ServerBootstrap bootstrap, int port) {
        return bootstrap.bind(new InetSocketAddress(settings.host(), port)).awaitUninterruptibly();
    }

    /** Returns the bound ports, in the order of the settings. */
    public List<Integer> ports() {
        return listeners.stream()
                .map(channel -> ((InetSocketAddress) channel.localAddress()).getPort())
                .toList();
    }

    /** Stops accepting connections, then closes all open ones. In-flight requests get no response. */
    @Override
    public void close() {
        administration.set(null);
        tunnels.stopListening(Tunnels.MQTT);
        listeners.forEach(channel -> channel.close().syncUninterruptibly());
        loop.submit(() -> {
                    if (mqttConnections != null) {
                        mqttConnections.close();
                    }
                })
                .awaitUninterruptibly();
        group.shutdownGracefully(0, CLOSE_MS_MAX, TimeUnit.MILLISECONDS).awaitUninterruptibly();
    }
}
