package io.ternmq.http.call;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.ClientLoop;
import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.protocol.message.HostAddress;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.RoutingContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates the broker clients for HTTP requests. Thread-safe. */
public final class HttpCallers {
    private static final long MEMORY_BYTES_MAX = 32L * 1024 * 1024;
    private static final long SHARE_BYTES_MAX = 16L * 1024 * 1024;
    private static final HostAddress UNKNOWN =
            HostAddress.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));

    private final Broker broker;
    private final Map<EventLoop, ClientLoop> loops = new ConcurrentHashMap<>();
    private final MemoryLimit memory;

    public HttpCallers(Broker broker) {
        this.broker = broker;
        this.memory = new MemoryLimit(MEMORY_BYTES_MAX, SHARE_BYTES_MAX, broker.memory());
    }

    /**
     * Returns a client for all requests of a connection, which must not overlap. Call on the connection's event loop.
     */
    public Client of(Channel connection, Supplier<Principal> identity) {
        HostAddress address =
                connection.remoteAddress() instanceof InetSocketAddress remote ? HostAddress.of(remote) : UNKNOWN;
        MemoryLimit.Share share = memory.newShare();
        connection.closeFuture().addListener(closed -> share.close());
        return new HttpCaller(
                connection.eventLoop(), shard(connection.eventLoop()), connection::isActive, address, share, identity);
    }

    private ClientLoop shard(EventLoop loop) {
        return loops.computeIfAbsent(loop, missing -> broker.clientLoop(missing, () -> {}));
    }

    /**
     * Converts a Vert.x address to the broker's type.
     *
     * @param remote null if the connection is closed
     */
    public static HostAddress address(@Nullable SocketAddress remote) {
        return remote == null || remote.hostAddress() == null
                ? UNKNOWN
                : HostAddress.of(new InetSocketAddress(remote.hostAddress(), remote.port()));
    }

    /** Returns a copy of the client with the original sender's address, for a request forwarded by another shard. */
    public static Client of(Client client, HostAddress sender) {
        return client instanceof HttpCaller httpCaller
                ? new HttpCaller(
                        httpCaller.loop(),
                        httpCaller.shard(),
                        httpCaller.open(),
                        sender,
                        httpCaller.memory(),
                        httpCaller.principalSupplier())
                : client;
    }

    /**
     * Returns the client for one request; the caller must close its memory share. Call on the request's event loop.
     */
    public Client of(RoutingContext context, CallerIdentity identity, HostAddress address) {
        EventLoop loop = ((ContextInternal) context.vertx().getOrCreateContext()).nettyEventLoop();

        MemoryLimit.Share share = memory.newShare();

        HttpServerResponse response = context.response();
        return new HttpCaller(loop, shard(loop), () -> !response.closed(), address, share, identity.principal());
    }
}
