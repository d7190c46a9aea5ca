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
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.connection.MqttConnections;
import io.ternmq.mqtt.connection.PacketReader;
import io.ternmq.mqtt.session.MqttSessions;
import io.ternmq.mqtt.session.ParkedSummary;
import io.ternmq.node.LocalShard;
import io.ternmq.node.SiteGate;
import io.ternmq.node.admin.local.ShardMqtt;
import io.ternmq.node.gateway.Tunnels;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.net.CannotListenException;
import io.ternmq.protocol.net.EventLoops;
import io.ternmq.protocol.net.NioListener;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.PubSub;
import io.ternmq.tls.TlsDetector;
import io.ternmq.tls.TlsInitializer;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves MQTT clients on a dedicated event loop while this node leads the metadata shard. Each time the node becomes
 * leader, the server's state is created on the first connection, or at once if it has topics to read without one.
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
    private final @Nullable ChannelFactory<? extends ServerChannel> sharedListeners;
    private final Messaging messaging;
    private final ShardMqtt administration;
    private final MultiThreadIoEventLoopGroup group;
    private final EventLoop loop;
    private final TlsDetector tls;
    private final List<Channel> listeners = new CopyOnWriteArrayList<>();
    private final RateLimitedLog warnings;
    private final Runnable endEviction;
    private volatile @Nullable Leadership leadership;
    private volatile MqttConnectionLimits limits;

    /**
     * @param administration receives this server's admin interface while it serves
     * @param sharedListeners creates listeners for the fixed ports that stay open across leader changes; null if there
     *     are no such ports
     */
    public MqttServer(
            MqttSettings settings,
            Messaging messaging,
            ShardMqtt administration,
            @Nullable ChannelFactory<? extends ServerChannel> sharedListeners) {
        this.settings = settings;
        this.limits = settings.connections();
        this.messaging = messaging;
        this.administration = administration;
        this.sharedListeners = sharedListeners;
        var node = messaging.node();
        IoHandlerFactory handlers = Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        this.group = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("tern-mqtt"), handlers);
        this.loop = (EventLoop) group.iterator().next();
        EventLoops.sleepLonger(group);
        this.warnings = new RateLimitedLog(LOG, node::timeMs);
        this.tls = new TlsDetector(
                settings.tls(), node::timeMs, TlsInitializer.OWN_THREAD, line -> warnings.warn("plain text", line));
        this.endEviction = node.siteGate().onEviction(() -> loop.execute(this::evictClients));
    }

    /**
     * Serves MQTT clients from the metadata shard until {@link #resign} is called. Binds the ports if necessary.
     *
     * @throws CannotListenException if a port is in use and has no fallback, or the address is not local
     */
    public void serve(LocalShard shard) {
        var current = new Leadership(shard);
        if (PubSub.hasState(shard) || !settings.fleet().retainFilters().isEmpty()) {
            // Parked sessions are read on this thread, because the event loop must not wait for the disk.
            PubSub pubSub =
                    loop.submit(current::newPubSub).syncUninterruptibly().getNow();
            try {
                var parked = new ParkedSummary(pubSub);
                loop.submit(() -> current.start(pubSub, parked)).syncUninterruptibly();
            } catch (RuntimeException | Error failure) {
                loop.execute(pubSub::close);
                throw failure;
            }
        }
        leadership = current;
        loop.execute(this::applyLimits); // They may have changed since the start.
        if (listeners.isEmpty()) {
            listen();
        }
        current.tunnels.listen(Tunnels.MQTT, this::adopt);
        String host = shard.identity().address().replaceFirst("\\d+$", "");
        List<String> addresses = ports().stream().map(port -> host + port).toList();
        administration.set(new MqttAdministration(
                loop, current.ended, current::connections, () -> current.connections, addresses));
    }

    /** Changes the connection count and stall limits of open and future connections. Thread-safe. */
    public void setLimits(int connectionsMax, long stalledMs) {
        MqttConnectionLimits newLimits = limits.with(connectionsMax, stalledMs, limits.topicAliasesMax());
        if (newLimits.equals(limits)) {
            return;
        }
        limits = newLimits;
        loop.execute(this::applyLimits);
    }

    private void applyLimits() {
        Leadership current = leadership;
        if (current != null && current.connections != null) {
            current.connections.setLimits(limits);
        }
    }

    private void evictClients() {
        Leadership current = leadership;
        if (current != null && current.connections != null) {
            current.connections.disconnectAll();
        }
    }

    private void initialize(Channel channel) {
        Leadership current = leadership;
        if (current == null) {
            var _ = channel.close();
        } else if (messaging.node().siteGate().isClosed()) {
            // A CONNACK could carry the reason, but some clients stop for good if they get a rejection.
            warnings.warn(
                    "fenced", "Closed the MQTT connection from " + channel.remoteAddress() + ": " + SiteGate.REASON);
            var _ = channel.close();
        } else {
            PacketReader.addTo(channel, current.connections());
        }
    }

    private void listen() {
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
                        messaging.node().proxyProtocol().install(channel);
                        channel.pipeline().addLast(tls.newHandler());
                        initialize(channel);
                    }
                });
        ChannelFactory<ServerChannel> sockets = Epoll.isAvailable() ? EpollServerSocketChannel::new : NioListener::new;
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

    /** Accepts an MQTT-over-WebSocket client, tunneled from the HTTP port of any node. Callable from any thread. */
    void adopt(Channel tunnel) {
        int highBytes = settings.connections().writeHighBytes();
        tunnel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(highBytes / 2, highBytes));
        tunnel.pipeline().addLast(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                initialize(channel);
            }
        });
        var _ = loop.register(tunnel);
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

    /**
     * Closes the connections; in-flight requests get no response. Also releases the ports, unless they stay open across
     * leader changes, because the next leader may run on the same machine.
     */
    public void resign() {
        Leadership last = leadership;
        leadership = null;
        if (sharedListeners == null || settings.fallsBackToFreePort()) {
            closeListeners();
        }
        if (last != null) {
            administration.set(null);
            last.tunnels.stopListening(Tunnels.MQTT);
            loop.submit(last::end).awaitUninterruptibly();
            EventLoops.awaitPoll(group); // Lets the event loop's last writes reach the shard before the shard closes.
        }
    }

    private void closeListeners() {
        listeners.forEach(channel -> channel.close().syncUninterruptibly());
        listeners.clear();
    }

    @Override
    public void close() {
        endEviction.run();
        closeListeners();
        resign();
        group.shutdownGracefully(0, CLOSE_MS_MAX, TimeUnit.MILLISECONDS).awaitUninterruptibly();
    }

    /** The server's state for one period as leader. Its methods run on the event loop. */
    private final class Leadership {
        final LocalShard shard;
        final Tunnels tunnels;
        final Promise<Boolean> ended = ImmediateEventExecutor.INSTANCE.newPromise();

        @Nullable
        MqttConnections connections;

        Leadership(LocalShard shard) {
            this.shard = shard;
            this.tunnels = Tunnels.of(shard);
        }

        MqttConnections connections() {
            if (ended.isDone()) {
                throw new RejectedException(ErrorCode.STOPPED, "MQTT has stopped on this node");
            }
            if (connections == null) {
                PubSub pubSub = newPubSub();
                return start(pubSub, new ParkedSummary(pubSub)); // There is no state, so nothing is read.
            }
            return connections;
        }

        PubSub newPubSub() {
            return new PubSub(messaging, shard, loop, settings.topics());
        }

        MqttConnections start(PubSub pubSub, ParkedSummary parked) {
            var started = new MqttConnections(
                    pubSub, limits, new MqttSessions(pubSub, messaging, settings.sessions(), settings.fleet(), parked));
            connections = started;
            Future<?> sweeps = loop.scheduleWithFixedDelay(started::sweep, SWEEP_MS, SWEEP_MS, TimeUnit.MILLISECONDS);
            ended.addListener(done -> sweeps.cancel(false));
            return started;
        }

        void end() {
            ended.setSuccess(true);
            if (connections != null) {
                connections.close();
            }
        }
    }
}
