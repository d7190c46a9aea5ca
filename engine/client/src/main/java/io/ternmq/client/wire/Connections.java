package io.ternmq.client.wire;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.ternmq.ClosedException;
import io.ternmq.client.oauth.TokenRenewal;
import io.ternmq.engine.Futures;
import io.ternmq.engine.Wakeups;
import io.ternmq.protocol.remoting.HostPort;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connections and event loops of one client instance. Thread-safe. */
public final class Connections implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);
    private static final long QUIET_MS = 0;
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    private final Transport transport;
    private final ConnectionContext context;
    private final Map<HostPort, ServerConnection> byAddress = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /**
     * Starts the event loops. Connections are opened lazily.
     *
     * @throws IllegalArgumentException if the certificates are invalid
     */
    public Connections(ConnectionSettings settings, NanoClock clock) {
        NettyLogging.keepDebugOffUnconfiguredConsoles();
        Optional<ClientTls> tls = settings.tls().map(ClientTls::new);
        Optional<TokenRenewal> tokens = settings.tokens().map(TokenRenewal::new);
        this.transport = Transport.open(settings.ioThreads());
        this.context = new ConnectionContext(transport, settings, tls, tokens, clock);
    }

    public void listen(ConnectionListener listener) {
        context.listeners().add(listener);
    }

    public void on(int code, PushHandler handler) {
        context.pushes().on(code, handler);
    }

    public Wakeups wakeups() {
        return context.wakeups();
    }

    /**
     * Returns the connection to an address, always the same object.
     *
     * @throws ClosedException if the client is closed
     */
    public ServerConnection to(HostPort address) {
        ServerConnection known = byAddress.get(address);
        return known != null ? known : byAddress.computeIfAbsent(address, this::create);
    }

    /**
     * Returns whether the connection to a server was closed as unresponsive, and the server has sent nothing since.
     * Returns false for a server that was never contacted.
     */
    public boolean isUnresponsive(HostPort address) {
        ServerConnection known = byAddress.get(address);
        return known != null && known.isUnresponsive();
    }

    private ServerConnection create(HostPort address) {
        if (closed) {
            throw new ClosedException("no connection to " + address + ": the queue is closed");
        }
        return new ServerConnection(context, address, transport.group().next());
    }

    /**
     * Schedules a non-blocking task on an event loop and returns an action that cancels it.
     *
     * @throws ClosedException if the client is closed
     */
    public Runnable schedule(Duration delay, Runnable task) {
        EventLoop loop = transport.group().next();
        try {
            Future<?> later = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
            return () -> later.cancel(false);
        } catch (RejectedExecutionException ended) {
            throw new ClosedException("the queue is closed", ended);
        }
    }

    /**
     * Closes all connections. Waits for in-flight sends and fails other requests. When called on an event loop, this
     * method returns without waiting.
     */
    @Override
    public void close() {
        closed = true;
        CompletableFuture<Void> ended = Futures.all(byAddress.values().stream().map(ServerConnection::close));
        if (inEventLoop()) {
            CompletableFuture<?> _ = ended.thenApply(nothing -> shutdownLoops().isDone());
            return;
        }
        try {
            ended.get(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException late) {
            LOG.warn("Not all connections closed within {} ms", CLOSE_TIMEOUT_MS, late);
        }
        byAddress.values().forEach(ServerConnection::abort);
        shutdownLoops().awaitUninterruptibly(CLOSE_TIMEOUT_MS);
    }

    private Future<?> shutdownLoops() {
        context.close();
        return transport.group().shutdownGracefully(QUIET_MS, CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    public boolean inEventLoop() {
        for (EventExecutor loop : transport.group()) {
            if (loop.inEventLoop()) {
                return true;
            }
        }
        return false;
    }
}
