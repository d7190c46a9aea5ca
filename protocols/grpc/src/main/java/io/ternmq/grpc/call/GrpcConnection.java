package io.ternmq.grpc.call;

import io.grpc.Attributes;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.node.gateway.ShardDialer;
import io.ternmq.protocol.access.Authenticator;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.ClientThrottles;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.net.ProxyProtocol;
import io.ternmq.protocol.net.WriteProgress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/** A client's gRPC connection. Confined to its event loop, except for {@link #isOpen} and {@link #close}. */
public final class GrpcConnection {
    /** The attribute through which calls find their connection. */
    public static final Attributes.Key<GrpcConnection> KEY = Attributes.Key.create("tern-connection");

    private static final HostAddress UNKNOWN_PEER = HostAddress.of(new byte[4], 0);

    private final Channel channel;
    private final CallLoop loop;
    private final ClientThrottles throttles;
    private final HostAddress socketPeer;
    private final WriteProgress progress = new WriteProgress();
    private boolean hasWritten;
    private final MemoryLimit.Share memory;
    private final Authenticator authentication;
    private final Limits limits;

    public GrpcConnection(
            Channel channel,
            CallLoop loop,
            ClientThrottles throttles,
            MemoryLimit.Share memory,
            Authenticator authentication,
            Limits limits) {
        this.limits = limits;
        this.authentication = authentication;
        this.memory = memory;
        this.channel = channel;
        this.loop = loop;
        this.throttles = throttles;
        this.socketPeer =
                channel.remoteAddress() instanceof InetSocketAddress address ? HostAddress.of(address) : UNKNOWN_PEER;
    }

    /** Returns a handler for the start of the pipeline, which notices when flow control lets more bytes through. */
    public ChannelHandler newWriteObserver() {
        return new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
                hasWritten = true;
                var unused = context.write(message, promise);
            }
        };
    }

    /** Returns whether the client has taken bytes since the previous call. A tunnel's gateway watches the client itself. */
    boolean hasAdvanced(long passedMs) {
        boolean hasAdvanced = progress.hasAdvanced(channel, passedMs) || (hasWritten && channel.isWritable());
        hasWritten = false;
        return hasAdvanced || ShardDialer.Origin.of(channel) != null;
    }

    /** @param clientId empty if not known */
    public void hit(LimitKind limit, String clientId) {
        limits.hit(limit, clientId.isEmpty() ? ProxyProtocol.clientName(channel) : clientId);
    }

    public Channel channel() {
        return channel;
    }

    public CallLoop loop() {
        return loop;
    }

    public HostAddress peer() {
        InetSocketAddress reported = ProxyProtocol.reportedClient(channel);
        return reported == null ? socketPeer : HostAddress.of(reported);
    }

    /** Authenticates a call by its headers. If authentication is required, rejects missing or invalid credentials. */
    public Principal authenticate(ClientHeaders headers) {
        HeaderSignature signature = headers.signature();
        Principal principal = signature == null
                ? authentication.anonymous()
                : authentication.signedBy(
                        peer(),
                        signature.user(),
                        signature.signature(),
                        mac -> mac.update(signature.dateTime().getBytes(StandardCharsets.UTF_8)));
        principal.requireAuthenticated();
        return principal;
    }

    /** Callable from any thread. */
    public boolean isOpen() {
        return channel.isActive();
    }

    /** Returns this connection's share of outbound memory. Callable from any thread. */
    public MemoryLimit.Share memory() {
        return memory;
    }

    public ClientThrottles throttles() {
        return throttles;
    }

    /** Sends GOAWAY, after which the calls in progress continue. Callable from any thread. */
    public void goAway() {
        var unused = channel.close();
    }

    /**
     * Closes the connection and all its calls immediately. gRPC's graceful close waits for calls to end, which never
     * happens if the client does not read. Callable from any thread.
     */
    public void close() {
        channel.eventLoop().execute(this::closeNow);
    }

    // The future is not needed, because the close is observed when the connection's calls are cancelled.
    @SuppressWarnings("FutureReturnValueIgnored")
    private void closeNow() {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first == null) {
            channel.close();
        } else {
            first.close(); // Closing from the first handler bypasses gRPC's handlers.
        }
    }
}
