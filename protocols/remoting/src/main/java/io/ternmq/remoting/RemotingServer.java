package io.ternmq.remoting;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.ternmq.broker.admin.AdminExecutor;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.CannotListenException;
import io.ternmq.broker.core.RateLimitedLog;
import io.ternmq.broker.member.Membership;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.remoting.NameCache;
import io.ternmq.protocol.remoting.RemotingFrameDecoder;
import io.ternmq.remoting.admin.RemotingConsumerSender;
import io.ternmq.remoting.connection.AdmissionControl;
import io.ternmq.remoting.connection.Dispatcher;
import io.ternmq.remoting.connection.LoopContext;
import io.ternmq.remoting.connection.RemotingConnectionHandler;
import io.ternmq.remoting.connection.RemotingLimits;
import io.ternmq.remoting.context.BrokerIdentity;
import io.ternmq.remoting.context.RemotingContext;
import io.ternmq.remoting.transaction.RemotingTransactionCheckSender;
import io.ternmq.tls.TlsDetector;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves RocketMQ remoting clients on at most two event loops. Every port handles both name server and broker
 * requests.
 */
public final class RemotingServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemotingServer.class);
    private static final long IDLE_CHECK_MS = 10_000;
    private static final long CLOSE_MS_MAX = 2_000;

    private final RemotingTransport remotingTransport;
    private final TlsDetector tls;
    private final Listeners listeners;
    private final AdminExecutor adminExecutor;
    private final Map<EventLoop, LoopContext> contexts = new ConcurrentHashMap<>();

    private RemotingServer(RemotingSettings settings, Broker broker) {
        RateLimitedLog warnings = new RateLimitedLog(LOG, broker::timeMs);
        remotingTransport = RemotingTransport.open(Runtime.getRuntime().availableProcessors());
        tls = new TlsDetector(
                settings.tls(), broker::timeMs, broker.readers()::offload, line -> warnings.warn("plain text", line));
        listeners = listen(settings, broker.membership(), warnings);
        RemotingContext access =
                RemotingContext.of(broker, identity(settings, listeners.brokerPort()), settings.creation());
        adminExecutor = access.management();
        broker.transactionChecks().register(new RemotingTransactionCheckSender(settings.brokerName()));
        broker.consumerInspector().register(new RemotingConsumerSender(settings.brokerName()));
        AdmissionControl admissionControl = new AdmissionControl(settings.limits(), broker.memory());
        NameCache names = new NameCache();
        for (EventExecutor executor : remotingTransport.group()) {
            EventLoop loop = (EventLoop) executor;
            LoopContext context = new LoopContext(
                    loop,
                    admissionControl,
                    new Dispatcher(
                            RequestTable.forLoop(
                                    access, names, () -> settings.tls().peerClientContext(broker.timeMs())),
                            broker.authentication(),
                            warnings),
                    flush -> broker.clientLoop(loop, flush));
            contexts.put(loop, context);
            context.start();
        }
    }

    /**
     * Starts the server.
     *
     * @throws CannotListenException if a port is in use or the address is not local
     */
    public static RemotingServer start(RemotingSettings settings, Broker broker) {
        RemotingServer server = new RemotingServer(settings, broker);
        Future<?> unused = server.remotingTransport
                .group()
                .scheduleWithFixedDelay(
                        () -> {
                            broker.removeExpired();
                            broker.traffic().sampleTotals();
                        },
                        IDLE_CHECK_MS,
                        IDLE_CHECK_MS,
                        TimeUnit.MILLISECONDS);
        server.listeners.accept();
        return server;
    }

    public int brokerPort() {
        return listeners.brokerPort();
    }

    public int nameServerPort() {
        return listeners.nameServerPort();
    }

    public List<InetSocketAddress> addresses() {
        return listeners.addresses();
    }

    /**
     * Closes all current and future connections so that clients fail over to another node. Later responses are
     * discarded. Non-blocking; callable from any thread.
     */
    public void disconnectClients() {
        contexts.values().forEach(LoopContext::disconnectClients);
    }

    /** Stops accepting connections, then closes all open ones. In-flight requests get no response. */
    @Override
    public void close() {
        listeners.close();
        adminExecutor.close();
        // Close explicitly: an event loop that stops immediately may leave connections open, with clients waiting for
        // responses.
        contexts.values().forEach(LoopContext::closeConnections);
        stopThreads();
    }

    private void stopThreads() {
        remotingTransport
                .group()
                .shutdownGracefully(0, CLOSE_MS_MAX, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly();
    }

    private Listeners listen(RemotingSettings settings, Membership membership, RateLimitedLog warnings) {
        ChannelInitializer<Channel> connections = new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                LoopContext context = Objects.requireNonNull(contexts.get(channel.eventLoop()));
                RemotingFrameDecoder decoder =
                        new RemotingFrameDecoder(settings.limits().wire(), RemotingLimits.FRAME_BYTES_READ_MAX);
                channel.pipeline()
                        .addLast(
                                tls.newHandler(),
                                decoder,
                                new RemotingConnectionHandler(context, decoder, membership, warnings));
            }
        };
        try {
            return Listeners.bind(remotingTransport, settings, connections);
        } catch (CannotListenException e) {
            stopThreads();
            throw e;
        }
    }

    private static BrokerIdentity identity(RemotingSettings settings, int brokerPort) {
        InetSocketAddress address = new InetSocketAddress(settings.advertisedHost(), brokerPort);
        if (address.isUnresolved()) {
            throw new IllegalArgumentException(
                    "advertisedHost: " + settings.advertisedHost() + " (expected: an address or a name that resolves)");
        }
        return new BrokerIdentity(
                settings.clusterName(),
                settings.brokerName(),
                settings.advertisedHost() + ":" + brokerPort,
                HostAddress.of(address));
    }
}
