package io.ternmq.grpc.receive;

import io.ternmq.grpc.call.GrpcConnection;
import io.ternmq.grpc.client.ClientSession;
import io.ternmq.grpc.client.ClientSessions;
import org.jspecify.annotations.Nullable;

/**
 * Renews a client's leases while it is online. That means its telemetry stream at delivery time is still open, or a
 * later stream on the receiving connection is (C++ clients open a new one every hour). A stream on another connection
 * does not count, because the client may have restarted and lost the messages. A client that had no stream, like Go
 * and Python clients for minutes after a server restart, is online while the receiving connection is open.
 * Thread-safe.
 */
final class SessionLeaseRenewal {
    private final ClientSessions sessions;
    private final String clientId;
    private final GrpcConnection connection;
    private volatile @Nullable ClientSession holder;
    private volatile boolean isDelivered;

    /**
     * Creates the renewal.
     *
     * @param connection the connection of the receive call
     */
    SessionLeaseRenewal(ClientSessions sessions, String clientId, GrpcConnection connection) {
        this.sessions = sessions;
        this.clientId = clientId;
        this.connection = connection;
    }

    /** Called when the messages are delivered. */
    void onDelivered() {
        holder = sessions.get(clientId);
        isDelivered = true;
    }

    /** Called if the client did not read the response. */
    void onCancelled() {
        isDelivered = false;
    }

    boolean isWanted() {
        ClientSession session = holder;
        if (session == null) {
            return isDelivered && connection.isOpen();
        }
        return isDelivered && (session.isOpen() || hasLaterStream());
    }

    private boolean hasLaterStream() {
        ClientSession later = sessions.get(clientId);
        return later != null && later.isOpen() && later.usesConnection(connection);
    }
}
