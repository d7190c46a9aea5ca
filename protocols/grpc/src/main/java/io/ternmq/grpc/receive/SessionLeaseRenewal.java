package io.ternmq.grpc.receive;

import io.ternmq.grpc.call.GrpcConnection;
import io.ternmq.grpc.client.ClientSession;
import io.ternmq.grpc.client.ClientSessions;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a client's leases renewed while the client is online. Thread-safe.
 *
 * <p>A client is online if the telemetry stream that it had when the messages were delivered is still open. It is also
 * online if it has a newer stream on the connection that received the messages (C++ clients open a new stream every
 * hour). A stream on another connection does not count, because the client may have restarted and lost the messages.
 *
 * <p>A client that had no stream at delivery is online while the connection that received the messages is open. Go and
 * Python clients have no stream for minutes after a server restart.
 */
final class SessionLeaseRenewal {
    private final ClientSessions sessions;
    private final String clientId;
    private final GrpcConnection connection;
    private volatile @Nullable ClientSession holder;
    private volatile boolean isDelivered;

    SessionLeaseRenewal(ClientSessions sessions, String clientId, GrpcConnection connection) {
        this.sessions = sessions;
        this.clientId = clientId;
        this.connection = connection;
    }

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
