package io.ternmq.kafka;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaLimits;
import io.ternmq.kafka.connection.ListenerContext;
import io.ternmq.node.CallerLoop;
import io.ternmq.node.Node;
import io.ternmq.node.SiteGate;
import io.ternmq.node.admin.AdminEntry;
import io.ternmq.node.discovery.ListenerDirectory;
import io.ternmq.node.discovery.NodeStorage;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.protocol.net.CannotListenException;
import io.ternmq.protocol.net.EventLoops;
import io.ternmq.tls.TlsDetector;
import io.ternmq.tls.TlsInitializer;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves Kafka's clients for as long as the node runs, whichever shards it leads. Thread-safe; do not open or close it
 * on an event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed close surfaces as a closed connection.
public final class KafkaServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaServer.class);
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(128 << 10, 512 << 10);

    private final KafkaSettings settings;
    private final Backend backend;
    private final EventLoops loops;
    private final ListenerContext context;
    private final TlsDetector tls;
    private final Map<EventLoop, CallerLoop> callerLoops = new HashMap<>();
    private final List<Channel> listeners = new CopyOnWriteArrayList<>();
    private final ChannelGroup connections;
    private final Runnable endEviction;

    /**
     * The node's services.
     *
     * @param brokerId this node's id among the brokers; the same after a restart
     * @param isAvailable whether this node can serve clients now
     */
    public record Backend(
            Messaging messaging,
            AdminEntry admin,
            ListenerDirectory listeners,
            NodeStorage storage,
            int brokerId,
            boolean isCluster,
            BooleanSupplier isAvailable) {}

    private KafkaServer(KafkaSettings settings, KafkaLimits limits, Backend backend, EventLoops loops) {
        Node node = backend.messaging().node();
        this.settings = settings;
        this.backend = backend;
        this.loops = loops;
        var shared = new ListenerContext(
                KafkaApis.of(settings, backend),
                node.authentication(),
                settings.allowsCertificateLogin(),
                node.memory(),
                limits,
                backend.isAvailable(),
                loops,
                node::timeMs);
        this.context = shared;
        this.tls = new TlsDetector(
                settings.tls(), node::timeMs, TlsInitializer.OWN_THREAD, line -> shared.warn("plain text", line));
        this.connections = new DefaultChannelGroup(loops.group().next(), true);
        loops.loops().forEach(loop -> callerLoops.put(loop, new CallerLoop(loop, () -> {})));
        this.endEviction = node.siteGate().onEviction(connections::close);
    }

    /**
     * Opens the ports. Returns null if the port is optional and in use.
     *
     * @throws CannotListenException if another port is in use, or the address is not local
     */
    public static @Nullable KafkaServer open(
            KafkaSettings settings, KafkaLimits limits, Backend backend, EventLoops loops) {
        var server = new KafkaServer(settings, limits, backend, loops);
        if (!server.listen(settings.port(), settings.isOptional(), false)) {
            return null;
        }
        KafkaSettings.External external = settings.external();
        if (external != null && server.listen(external.port(), external.isOptional(), true)) {
            LOG.info(
                    "Serving Kafka clients of the external address {} on port {}", external.address(), external.port());
        }
        backend.listeners()
                .start(new ListenerDirectory.Listener(
                        backend.brokerId(), settings.advertisedHost(), server.port(), settings.rack()));
        server.listeners.forEach(listener -> listener.config().setAutoRead(true));
        return server;
    }

    private boolean listen(int port, boolean isOptional, boolean isExternal) {
        try {
            return listeners.add(
                    loops.listen(settings.host(), port, WATER_MARK, false, channel -> accept(channel, isExternal)));
        } catch (CannotListenException inUse) {
            if (!isOptional) {
                close();
                throw inUse;
            }
            LOG.warn(
                    "Not serving Kafka clients: {}. Choose another port with {}",
                    inUse.getMessage(),
                    isExternal ? "external.kafka-port" : "kafka.port");
            return false;
        }
    }

    private void accept(Channel channel, boolean isExternal) {
        if (backend.messaging().node().siteGate().isClosed()) {
            // Only errors that clients take as fatal could carry the reason.
            context.warn(
                    "fenced", "Closed the Kafka connection from " + channel.remoteAddress() + ": " + SiteGate.REASON);
            channel.close();
            return;
        }
        if (!backend.isAvailable().getAsBoolean() || !context.connections().admit(channel)) {
            channel.close();
            return;
        }
        connections.add(channel);
        backend.messaging().node().proxyProtocol().install(channel);
        CallerLoop loop = Objects.requireNonNull(callerLoops.get(channel.eventLoop()));
        channel.pipeline()
                .addLast(
                        tls.newHandler(
                                false, secured -> context.connections().charge(secured, TlsDetector.CONNECTION_BYTES)),
                        new KafkaConnection(channel, context, loop, isExternal));
    }

    public int port() {
        return ((InetSocketAddress) listeners.get(0).localAddress()).getPort();
    }

    /** Changes the limits of open and future connections. */
    public void setLimits(KafkaLimits limits) {
        context.setLimits(limits);
    }

    /** Closes the ports and the connections. Clients repeat the requests that got no response. */
    @Override
    public void close() {
        endEviction.run();
        listeners.forEach(listener -> listener.close().syncUninterruptibly());
        connections.close().awaitUninterruptibly();
        context.close();
        loops.awaitPoll();
    }
}
