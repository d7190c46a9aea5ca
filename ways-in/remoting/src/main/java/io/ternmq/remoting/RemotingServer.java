package io.ternmq.remoting;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.access.CannotListenException;
import io.ternmq.broker.access.RateLimitedLog;
import io.ternmq.broker.manage.Management;
import io.ternmq.broker.member.Membership;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.remoting.NameCache;
import io.ternmq.protocol.remoting.RemotingFrameDecoder;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.access.BrokerIdentity;
import io.ternmq.remoting.admin.RemotingConsumers;
import io.ternmq.remoting.connection.Admission;
import io.ternmq.remoting.connection.ConnectionHandler;
import io.ternmq.remoting.connection.ConnectionLimits;
import io.ternmq.remoting.connection.Dispatcher;
import io.ternmq.remoting.connection.LoopContext;
import io.ternmq.remoting.transaction.RemotingCourier;
import io.ternmq.tls.TlsOrPlain;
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
    private static final long SILENCE_CHECK_MS = 10_000;
    private static final long CLOSE_MS_MAX = 2_000;

    private final Transport transport;
    private final TlsOrPlain tls;
    private final Listeners listeners;
    private final Management management;
    private final Map<EventLoop, LoopContext> contexts = new ConcurrentHashMap<>();

    private RemotingServer(RemotingSettings settings, Broker broker) {
        RateLimitedLog complaints = new RateLimitedLog(LOG, broker::timeMs);
        transport = Transport.open(Runtime.getRuntime().availableProcessors());
        tls = new TlsOrPlain(
                settings.tls(),
                broker::timeMs,
                broker.readers()::runAside,
                line -> complaints.warn("plain text", line));
        listeners = listen(settings, broker.membership(), complaints);
        BrokerAccess access = BrokerAccess.of(broker, identity(settings, listeners.brokerPort()), settings.creation());
        management = access.management();
        broker.questions().askThrough(new RemotingCourier(settings.brokerName()));
        broker.consumerQuestions().askThrough(new RemotingConsumers(settings.brokerName()));
        Admission admission = new Admission(settings.limits(), broker.memory());
        NameCache names = new NameCache();
        for (EventExecutor executor : transport.group()) {
            EventLoop loop = (EventLoop) executor;
            LoopContext context = new LoopContext(
                    loop,
                    admission,
                    new Dispatcher(
                            RequestTable.forLoop(
                                    access, names, () -> settings.tls().toOtherNodes(broker.timeMs())),
                            broker.authentication(),
                            complaints),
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
        Future<?> unused = server.transport
                .group()
                .scheduleWithFixedDelay(
                        () -> {
                            broker.removeSilent();
                            broker.traffic().noteTotals();
                        },
                        SILENCE_CHECK_MS,
                        SILENCE_CHECK_MS,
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
    public void hangUp() {
        contexts.values().forEach(LoopContext::hangUp);
    }

    /** Stops accepting connections, then closes all open ones. In-flight requests get no response. */
    @Override
    public void close() {
        listeners.close();
        management.close();
        // Close explicitly: an event loop that stops immediately may leave connections open, with clients waiting for
        // responses.
        contexts.values().forEach(LoopContext::closeConnections);
        stopThreads();
    }

    private void stopThreads() {
        transport
                .group()
                .shutdownGracefully(0, CLOSE_MS_MAX, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly();
    }

    private Listeners listen(RemotingSettings settings, Membership membership, RateLimitedLog complaints) {
        ChannelInitializer<Channel> connections = new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                LoopContext context = Objects.requireNonNull(contexts.get(channel.eventLoop()));
                RemotingFrameDecoder decoder =
                        new RemotingFrameDecoder(settings.limits().wire(), ConnectionLimits.FRAME_BYTES_READ_MAX);
                channel.pipeline()
                        .addLast(
                                tls.newHandler(),
                                decoder,
                                new ConnectionHandler(context, decoder, membership, complaints));
            }
        };
        try {
            return Listeners.bind(transport, settings, connections);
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
