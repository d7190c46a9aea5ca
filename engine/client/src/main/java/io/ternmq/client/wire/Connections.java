package io.ternmq.client.wire;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.ternmq.ClosedException;
import io.ternmq.engine.Wakeups;
import io.ternmq.protocol.remoting.HostPort;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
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
    private static final long END_MS_MAX = 5_000;

    private final Transport transport;
    private final ConnectionContext context;
    private final Map<HostPort, Connection> byAddress = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /**
     * Starts the event loops. Connections are opened lazily.
     *
     * @throws IllegalArgumentException if the certificates are invalid
     */
    public Connections(ConnectionSettings settings, NanoClock clock) {
        NettyLogging.keepDebugOffUnconfiguredConsoles();
        Optional<ClientTls> tls = settings.tls().map(ClientTls::new);
        this.transport = Transport.open(settings.ioThreads());
        this.context = new ConnectionContext(transport, settings, tls, clock);
    }

    public void listen(ConnectionListener listener) {
        context.listeners().add(listener);
    }

    /** Registers the handler for a request code sent by servers. */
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
    public Connection to(HostPort address) {
        Connection known = byAddress.get(address);
        return known != null ? known : byAddress.computeIfAbsent(address, this::make);
    }

    /**
     * Returns whether the server's connection was closed as unresponsive and nothing has been received since. False
     * for a server that was never contacted.
     */
    public boolean isSilent(HostPort address) {
        Connection known = byAddress.get(address);
        return known != null && known.isSilent();
    }

    private Connection make(HostPort address) {
        if (closed) {
            throw new ClosedException("no connection to " + address + ": the queue is closed");
        }
        return new Connection(context, address, transport.group().next());
    }

    public Collection<Connection> all() {
        return List.copyOf(byAddress.values());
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
     * Closes all connections: in-flight sends are awaited and other requests fail. On an event loop it returns without
     * waiting.
     */
    @Override
    public void close() {
        closed = true;
        CompletableFuture<Void> ended = CompletableFuture.allOf(
                byAddress.values().stream().map(Connection::close).toArray(CompletableFuture<?>[]::new));
        if (isOwnThread()) {
            CompletableFuture<?> unused = ended.thenApply(nothing -> endLoops().isDone());
            return;
        }
        try {
            ended.get(END_MS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException late) {
            LOG.warn("Not all connections closed within {} ms", END_MS_MAX, late);
        }
        byAddress.values().forEach(Connection::giveUp);
        endLoops().awaitUninterruptibly(END_MS_MAX);
    }

    private Future<?> endLoops() {
        context.close();
        return transport.group().shutdownGracefully(QUIET_MS, END_MS_MAX, TimeUnit.MILLISECONDS);
    }

    private boolean isOwnThread() {
        for (EventExecutor loop : transport.group()) {
            if (loop.inEventLoop()) {
                return true;
            }
        }
        return false;
    }
}
