package io.ternmq.remoting;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.admin.ShardPortAdmin;
import io.ternmq.node.gateway.ShardDialer;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.net.CannotListenException;
import io.ternmq.protocol.net.EventLoops;
import io.ternmq.protocol.remoting.NameCache;
import io.ternmq.protocol.remoting.RemotingFrameDecoder;
import io.ternmq.remoting.admin.AdminExchanges;
import io.ternmq.remoting.connection.AdmissionControl;
import io.ternmq.remoting.connection.Dispatcher;
import io.ternmq.remoting.connection.LoopContext;
import io.ternmq.remoting.connection.RemotingConnectionHandler;
import io.ternmq.remoting.connection.RemotingLimits;
import io.ternmq.remoting.context.RemotingContext;
import io.ternmq.tls.TlsDetector;
import io.ternmq.tls.TlsInitializer;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the RocketMQ remoting clients of one shard, whenever this node leads it. Every port handles both name server
 * and broker requests. Thread-safe; methods that wait for the event loops must not run on one.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed registration or close surfaces as a closed connection.
public final class RemotingServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemotingServer.class);

    /** Older clients and admin tools use the VIP channel, whose port is the broker port minus this value. */
    private static final int VIP_PORT_OFFSET = 2;

    private static final int FREE_PORT_TRIES = 20;

    private final RemotingSettings settings;
    private final Node node;
    private final EventLoops loops;
    private final AdmissionControl admissionControl;
    private final RateLimitedLog warnings;
    private final TlsDetector tls;
    private final List<Channel> listeners = new CopyOnWriteArrayList<>();
    private final Runnable endEviction;
    private int brokerPort;

    /** The state of each event loop while this node leads the shard; empty at other times. */
    private volatile Map<EventLoop, LoopContext> contexts = Map.of();

    private RemotingServer(RemotingSettings settings, Node node, EventLoops loops) {

        var log = new RateLimitedLog(LOG, node::timeMs);
        this.settings = settings;
        this.node = node;
        this.loops = loops;
        this.admissionControl = new AdmissionControl(settings.limits(), node.memory());
        this.warnings = log;
        this.tls = new TlsDetector(
                settings.tls(), node::timeMs, TlsInitializer.OWN_THREAD, line -> log.warn("plain text", line));
        this.endEviction = node.siteGate().onEviction(() -> contexts.values().forEach(LoopContext::evictClients));
    }

    /**
     * Binds all ports, or none if one fails. Connections wait in the backlog until the first call of {@link #serve}.
     *
     * @throws CannotListenException if a port is in use or the address is not local
     */
    public static RemotingServer open(RemotingSettings settings, Node node, EventLoops loops) {
        for (int tries = 1; ; tries++) {
            var server = new RemotingServer(settings, node, loops);
            try {
                server.bindAll();
                return server;
            } catch (CannotListenException e) {
                server.close();
                if (settings.brokerPort() != 0 || tries == FREE_PORT_TRIES) {
                    throw e;
                }
            }
        }
    }

    private void bindAll() {
        brokerPort = listen(settings.brokerPort());
        admissionControl.measure("port " + brokerPort);
        listen(brokerPort - VIP_PORT_OFFSET);
        if (nameServerPort() != brokerPort && nameServerPort() != brokerPort - VIP_PORT_OFFSET) {
            listen(nameServerPort());
        }
    }

    /** Returns the bound port, which is ephemeral if {@code port} is 0. */
    private int listen(int port) {
        Channel listener = loops.listen(settings.host(), port, settings.limits().waterMark(), false, this::initialize);
        listeners.add(listener);
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    private void initialize(Channel channel) {
        LoopContext context = contexts.get(channel.eventLoop());
        if (context == null) {
            channel.close();
            return;
        }
        var decoder = new RemotingFrameDecoder(settings.limits().wire(), RemotingLimits.FRAME_BYTES_READ_MAX);
        // Skip TLS for a tunnel, because the gateway has already terminated it.
        if (ShardDialer.Origin.of(channel) == null) {
            node.proxyProtocol().install(channel);
            channel.pipeline().addLast(tls.newHandler(false, admissionControl::admitTls));
        }
        channel.pipeline().addLast(decoder, new RemotingConnectionHandler(context, decoder, warnings));
    }

    /** Serves a tunnel from a gateway like an accepted connection. */
    public void adopt(Channel tunnel) {
        tunnel.config()
                .setAllocator(loops.allocator())
                .setWriteBufferWaterMark(settings.limits().waterMark());
        tunnel.pipeline().addLast(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                initialize(channel);
            }
        });
        loops.group().register(tunnel);
    }

    /** Serves the shard until {@link #resign}. */
    public void serve(Messaging messaging, LocalShard shard, ShardPortAdmin admin) {
        var context = new RemotingContext(messaging, shard);
        var exchanges = new AdminExchanges(admin);
        var names = new NameCache();
        Map<EventLoop, LoopContext> created = new HashMap<>();
        for (EventLoop loop : loops.loops()) {
            var dispatcher =
                    new Dispatcher(RequestTable.forLoop(context, exchanges, names), node.authentication(), warnings);
            created.put(loop, new LoopContext(loop, admissionControl, dispatcher, messaging, shard));
        }
        contexts = created;
        listeners.forEach(listener -> listener.config().setAutoRead(true));
    }

    /** Changes the limits of open and future connections, except their frame and buffer sizes. */
    public void setLimits(RemotingLimits limits) {
        admissionControl.setLimits(limits);
    }

    public int brokerPort() {
        return brokerPort;
    }

    public int nameServerPort() {
        return settings.nameServerPort() == 0 ? brokerPort : settings.nameServerPort();
    }

    public List<InetSocketAddress> addresses() {
        return listeners.stream()
                .map(listener -> (InetSocketAddress) listener.localAddress())
                .toList();
    }

    /**
     * Stops taking requests, and detaches each connection once its in-flight requests are answered. Call repeatedly
     * until it returns true, which means that no connection is left.
     */
    public boolean retire() {
        return contexts.values().stream().map(LoopContext::retire).reduce(true, Boolean::logicalAnd);
    }

    /**
     * Closes all connections, and any new ones in this leader term, so that clients fail over to another node. Later
     * responses are discarded. Does not block.
     */
    public void disconnectClients() {
        contexts.values().forEach(LoopContext::disconnectClients);
    }

    /** Closes the connections; the ports stay open. In-flight requests get no response. */
    public void resign() {
        Map<EventLoop, LoopContext> ended = contexts;
        contexts = Map.of();
        ended.values().forEach(LoopContext::close);
    }

    @Override
    public void close() {
        endEviction.run();
        listeners.forEach(listener -> listener.close().syncUninterruptibly());
        listeners.clear();
        resign();
        loops.awaitPoll();
    }
}
