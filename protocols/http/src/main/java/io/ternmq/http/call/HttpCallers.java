package io.ternmq.http.call;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.ternmq.node.Caller;
import io.ternmq.node.CallerLoop;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.net.ProxyProtocol;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.impl.HttpServerConnection;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.RoutingContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Creates the {@link Caller} objects that represent HTTP clients to the broker. Thread-safe. */
public final class HttpCallers {
    private static final long MEMORY_BYTES_MAX = 32L * 1024 * 1024;
    private static final long SHARE_BYTES_MAX = 16L * 1024 * 1024;
    private static final HostAddress UNKNOWN =
            HostAddress.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));

    private final Map<EventLoop, CallerLoop> loops = new ConcurrentHashMap<>();
    private final MemoryLimit memory;

    public HttpCallers(MemoryAccount account) {
        this.memory = new MemoryLimit(MEMORY_BYTES_MAX, SHARE_BYTES_MAX, account)
                .within(account.budget().outbound());
    }

    /**
     * Returns one caller for all requests of a connection. The requests must not run concurrently. Call on the
     * connection's event loop.
     */
    public Caller of(Channel connection, Supplier<Principal> identity) {
        HostAddress address =
                ProxyProtocol.client(connection) instanceof InetSocketAddress remote ? HostAddress.of(remote) : UNKNOWN;
        MemoryLimit.Share share = memory.newShare();
        connection.closeFuture().addListener(closed -> share.close());
        return new HttpCaller(callerLoop(connection.eventLoop()), connection::isActive, address, share, identity);
    }

    private CallerLoop callerLoop(EventLoop loop) {
        return loops.computeIfAbsent(loop, missing -> new CallerLoop(missing, () -> {}));
    }

    /** Returns the address of the request's peer, or the one that the peer has reported by the PROXY protocol. */
    public static HostAddress address(HttpServerRequest request) {
        InetSocketAddress reported = ProxyProtocol.reportedClient(((HttpServerConnection) request.connection())
                .channelHandlerContext()
                .channel());
        if (reported != null) {
            return HostAddress.of(reported);
        }
        SocketAddress remote = request.remoteAddress(); // null if the connection is closed
        return remote == null || remote.hostAddress() == null
                ? UNKNOWN
                : HostAddress.of(new InetSocketAddress(remote.hostAddress(), remote.port()));
    }

    /**
     * Returns a {@link Caller} for one request; its memory share must be closed after use. Call on the request's event
     * loop.
     */
    public Caller of(RoutingContext context, CallerIdentity identity, HostAddress address) {
        EventLoop loop = ((ContextInternal) context.vertx().getOrCreateContext()).nettyEventLoop();

        MemoryLimit.Share share = memory.newShare();

        HttpServerResponse response = context.response();
        return new HttpCaller(callerLoop(loop), () -> !response.closed(), address, share, identity.principal());
    }
}
