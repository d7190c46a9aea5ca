package io.ternmq.grpc.call;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import java.net.SocketAddress;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * Sets {@link GrpcConnection#KEY} for the calls of each connection. gRPC does not reveal a transport's channel, but
 * passes on the channel's own address object. Objects are compared by identity, because several tunnels can have equal
 * addresses. Thread-safe.
 */
public final class ConnectionAttributes extends ServerTransportFilter {
    private final Map<SocketAddress, GrpcConnection> byAddress = Collections.synchronizedMap(new IdentityHashMap<>());

    /** Call before the connection is read. */
    public void add(GrpcConnection connection) {
        SocketAddress address = connection.channel().remoteAddress();
        byAddress.put(address, connection);
        var _ = connection.channel().closeFuture().addListener(closed -> byAddress.remove(address));
    }

    @Override
    public Attributes transportReady(Attributes transport) {
        GrpcConnection connection = byAddress.get(transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        // Without an entry, the connection has just closed and starts no calls.
        return connection == null
                ? transport
                : transport.toBuilder().set(GrpcConnection.KEY, connection).build();
    }
}
