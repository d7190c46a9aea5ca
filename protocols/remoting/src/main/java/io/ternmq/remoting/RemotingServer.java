package io.ternmq.remoting;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.ternmq.node.admin.ShardPortAdmin;
import io.ternmq.node.gateway.ShardDialer;
import io.ternmq.node.messaging.ShardMessaging;
import io.ternmq.protocol.limit.RateLimitedLog;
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
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves RocketMQ remoting clients of one shard. Every port handles both name server and broker
 * requests.
 */
public final class RemotingServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemotingServer.class);
    private static final long IDLE_CHECK_MS = 10_000;

    private final RemotingListeners listeners;
    private final AdmissionControl admissionControl;
    private final Future<?> idleCheck;
    private final Consumer<Channel> initializer;
    private final Map<EventLoop, LoopContext> contexts = new ConcurrentHashMap<>();

    private RemotingServer(RemotingListeners listeners, ShardMessaging messaging, ShardPortAdmin admin) {
        this.listeners = listeners;
        RemotingSettings settings = listeners.settings();

        RateLimitedLog warnings = new RateLimitedLog(LOG, messaging::timeMs);
        RemotingContext access = new RemotingContext(messaging);
        admissionControl = new AdmissionControl(settings.limits(), messaging);
        NameCache names = new NameCache();
        for (EventLoop loop : listeners.loops().loops()) {
            LoopContext context = new LoopContext(
                    loop,
                    admissionControl,
                    new Dispatcher(
                            RequestTable.forLoop(access, new AdminExchanges(admin), names),
                            messaging.authentication(),
                            warnings),
                    messaging);
            contexts.put(loop, context);
        }
        // Run once at startup, so that its lambdas are included in the class data archive.
        messaging.sweep();
        idleCheck = listeners
                .loops()
                .group()
                .scheduleWithFixedDelay(messaging::sweep, IDLE_CHECK_MS, IDLE_CHECK_MS, TimeUnit.MILLISECONDS);
        var tls = new TlsDetector(
                settings.tls(), messaging::timeMs, messaging::offload, line -> warnings.warn("plain text", line));
        this.initializer = channel -> {
            LoopContext context = Objects.requireNonNull(contexts.get(channel.eventLoop()));
            var decoder = new RemotingFrameDecoder(settings.limits().wire(), RemotingLimits.FRAME_BYTES_READ_MAX);
            if (ShardDialer.Origin.of(channel) == null) { // the gateway has already terminated the client's TLS
                channel.pipeline().addLast(tls.newHandler(false, admissionControl::admitTls));
            }
            channel.pipeline().addLast(decoder, new RemotingConnectionHandler(context, decoder, warnings));
        };
        listeners.accept(initializer);
    }

    /** Serves a tunnel from a gateway like an accepted connection. Callable from any thread. */
    public void adopt(Channel tunnel) {
        tunnel.config()
                .setAllocator(listeners.loops().allocator())
                .setWriteBufferWaterMark(listeners.settings().limits().waterMark());
        tunnel.pipeline().addLast(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                initializer.accept(channel);
            }
        });
        var unused = listeners.loops().group().register(tunnel);
    }

    /** Serves the shard on the listeners, and closes them when it is closed. */
    public static RemotingServer start(RemotingListeners listeners, ShardMessaging messaging, ShardPortAdmin admin) {
        return new RemotingServer(listeners, messaging, admin);
    }

    /** Changes the limits of open and future connections, except their frame and buffer sizes. Thread-safe. */
    public void setLimits(RemotingLimits limits) {
        admissionControl.setLimits(limits);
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
        idleCheck.cancel(false);
        contexts.values().forEach(LoopContext::close);
    }
}
