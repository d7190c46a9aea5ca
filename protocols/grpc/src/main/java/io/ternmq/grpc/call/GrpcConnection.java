package io.ternmq.grpc.call;

import io.grpc.Attributes;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.ternmq.protocol.access.Authenticator;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.ClientThrottles;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.message.HostAddress;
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
    private final HostAddress peer;
    private final MemoryLimit.Share memory;
    private final Authenticator authentication;

    public GrpcConnection(
            Channel channel,
            CallLoop loop,
            ClientThrottles throttles,
            MemoryLimit.Share memory,
            Authenticator authentication) {
        this.authentication = authentication;
        this.memory = memory;
        this.channel = channel;
        this.loop = loop;
        this.throttles = throttles;
        this.peer =
                channel.remoteAddress() instanceof InetSocketAddress address ? HostAddress.of(address) : UNKNOWN_PEER;
    }

    public Channel channel() {
        return channel;
    }

    public CallLoop loop() {
        return loop;
    }

    public HostAddress peer() {
        return peer;
    }

    /** Authenticates a call by its headers. If authentication is required, rejects missing or invalid credentials. */
    public Principal authenticate(ClientHeaders headers) {
        HeaderSignature signature = headers.signature();
        Principal principal = signature == null
                ? authentication.anonymous()
                : authentication.signedBy(
                        peer,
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
