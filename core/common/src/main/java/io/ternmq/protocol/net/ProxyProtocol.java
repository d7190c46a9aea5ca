package io.ternmq.protocol.net;

import io.netty.channel.Channel;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.AttributeKey;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.message.HostAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Learns a client's address from the PROXY protocol header (version 1 or 2) with which a proxy begins the connection.
 * A header is accepted from the configured addresses, and from any node that knows {@link #RELAY_KEY}. Thread-safe.
 */
public final class ProxyProtocol {
    /**
     * The random, non-zero key of this process, which a follower puts in its headers. Nodes learn it over the inter-node
     * port, so they need not trust each other's addresses, which other programs may share.
     */
    public static final long RELAY_KEY = UUID.randomUUID().getLeastSignificantBits();

    /** The type of the header field that holds the key, from the range that is reserved for applications. */
    public static final byte RELAY_KEY_TYPE = (byte) 0xE7;

    /** Accepts only the headers of other nodes. */
    public static final ProxyProtocol NODES_ONLY = new ProxyProtocol(address -> false, problem -> {});

    static final AttributeKey<InetSocketAddress> CLIENT = AttributeKey.valueOf(ProxyProtocol.class, "client");

    private final Predicate<InetSocketAddress> proxies;
    private final Consumer<String> rejections;

    /** The user event with which the pipeline learns the address, before any byte of the client. */
    public record ClientReported(InetSocketAddress address) {}

    /**
     * @param proxies tests whether an address may send headers
     * @param rejections receives the reason when a connection is closed
     */
    public ProxyProtocol(Predicate<InetSocketAddress> proxies, Consumer<String> rejections) {
        this.proxies = proxies;
        this.rejections = rejections;
    }

    /** Call before other handlers that read bytes are added. Does nothing for a tunnel, which has its client's address. */
    public void install(Channel connection) {
        if (connection instanceof SocketChannel) {
            connection.pipeline().addLast(new ProxyHeaderReader(proxies, rejections));
        }
    }

    /**
     * Like {@link #install}, for a connection that this node proxies. Another node may have taken this one for the leader.
     * A load balancer's header is left for the leader to judge.
     */
    public static void installForRelay(Channel connection) {
        connection.pipeline().addLast(new ProxyHeaderReader(address -> false, null));
    }

    /** Returns the address that a proxy has reported, or null. */
    public static @Nullable InetSocketAddress reportedClient(Channel connection) {
        return connection.hasAttr(CLIENT) ? connection.attr(CLIENT).get() : null;
    }

    /** Returns the address that a proxy has reported, or else that of the socket's peer. */
    public static SocketAddress client(Channel connection) {
        InetSocketAddress reported = reportedClient(connection);
        return reported == null ? connection.remoteAddress() : reported;
    }

    /** Returns the {@link #client} as the owner of what its connection takes. */
    public static Owner owner(Channel connection) {
        return client(connection) instanceof InetSocketAddress address
                ? Owner.of(HostAddress.of(address))
                : Owner.SERVER;
    }

    /** Returns the IP address of the {@link #client}, for an operator; empty if the connection has none. */
    public static String clientName(Channel connection) {
        return client(connection) instanceof InetSocketAddress address ? address.getHostString() : "";
    }
}
