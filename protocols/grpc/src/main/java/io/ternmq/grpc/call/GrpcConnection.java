package io.ternmq.grpc.call;

import io.grpc.Attributes;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.node.CallerLoop;
import io.ternmq.node.gateway.ShardDialer;
import io.ternmq.protocol.access.Authenticator;
import io.ternmq.protocol.access.CountedConnection;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.Quotas;
import io.ternmq.protocol.limit.ClientThrottles;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.net.ProxyProtocol;
import io.ternmq.protocol.net.UnreadResponses;
import io.ternmq.protocol.request.RejectedException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/** A client's gRPC connection. Confined to its event loop, except for {@link #isOpen} and {@link #close}. */
public final class GrpcConnection {
    /** The attribute through which calls find their connection. */
    public static final Attributes.Key<GrpcConnection> KEY = Attributes.Key.create("tern-connection");

    private static final HostAddress UNKNOWN_PEER = HostAddress.of(new byte[4], 0);

    private final Channel channel;
    private final CallerLoop loop;
    private final ClientThrottles throttles;
    private final HostAddress socketPeer;
    private final UnreadResponses unread;
    private final MemoryLimit.Share memory;
    private final Authenticator authentication;
    private final Limits limits;
    private final CountedConnection counted;
    private boolean isCounted;
    private volatile String latestUser = "";

    public GrpcConnection(
            Channel channel,
            CallerLoop loop,
            ClientThrottles throttles,
            MemoryLimit.Share memory,
            Authenticator authentication,
            UnreadResponses.Settings readers) {
        this.limits = readers.memory().limits();
        this.unread = UnreadResponses.watch(channel, readers, () -> name(""));
        if (ShardDialer.Origin.of(channel) != null) {
            unread.markAsTunnel();
        }
        this.authentication = authentication;
        this.counted = new CountedConnection(authentication.quotas());
        this.memory = memory;
        this.channel = channel;
        this.loop = loop;
        this.throttles = throttles;
        this.socketPeer =
                channel.remoteAddress() instanceof InetSocketAddress address ? HostAddress.of(address) : UNKNOWN_PEER;
    }

    /** Charges a response until the client has read it. */
    public void hold(long bytes) {
        unread.hold(memory, bytes);
    }

    public void release(long bytes) {
        unread.release(memory, bytes);
    }

    /** Returns the owner of the connection's calls and bytes, which are counted before their user is known. */
    public Owner owner() {
        return Owner.of(peer());
    }

    /** @param clientId empty if not known */
    public void hit(LimitKind limit, String clientId) {
        limits.hit(limit, name(clientId));
    }

    private String name(String clientId) {
        return peer().nameOf(latestUser, clientId);
    }

    public Channel channel() {
        return channel;
    }

    public CallerLoop loop() {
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
        latestUser = principal.name();
        count(principal);
        return principal;
    }

    private void count(Principal user) {
        if (!isCounted) {
            isCounted = true;
            var _ = channel.closeFuture().addListener(closed -> counted.close());
        }
        try {
            counted.admit(user);
        } catch (RejectedException tooMany) {
            channel.eventLoop().execute(this::goAway); // after this call's response
            throw tooMany;
        }
    }

    public Quotas quotas() {
        return authentication.quotas();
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
        var _ = channel.close();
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
