package io.ternmq.grpc.call;

import io.ternmq.admin.problem.LimitKind;

/**
 * The memory held by one response until the client has read it. A client that stops reading is disconnected. Confined
 * to the event loop.
 */
public final class UnreadResponse {
    private final GrpcConnection connection;
    private final long bytes;
    private long unreadMs;
    private long stalledMs;

    /** Charges the bytes to the connection and starts the timeout. */
    public UnreadResponse(GrpcConnection connection, long bytes) {
        this.connection = connection;
        this.bytes = bytes;
        connection.memory().hold(bytes);
        connection.loop().trackUnread(this);
    }

    /** Called once the client has read the response or disconnected. */
    public void release() {
        connection.memory().release(bytes);
        connection.loop().untrack(this);
    }

    GrpcConnection connection() {
        return connection;
    }

    void checkTimeout(long passedMs, boolean hasAdvanced, long maxMs) {
        stalledMs = hasAdvanced ? 0 : stalledMs + passedMs;
        unreadMs += passedMs;
        // The first check counts a full interval although only part of it had passed.
        if (connection.memory().hasStalled(unreadMs - passedMs, stalledMs, maxMs)) {
            connection.hit(LimitKind.CONNECTION_STALL, "");
            connection.close();
        }
    }
}
