package io.ternmq.grpc.call;

/**
 * The memory held by one response until the client has read it. A client that takes too long is disconnected. Confined
 * to the event loop.
 */
public final class UnreadResponse {
    private final GrpcConnection connection;
    private final long bytes;
    private long unreadMs;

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

    void checkTimeout(long passedMs, long maxMs) {
        unreadMs += passedMs;
        // Use > rather than >=, because the first check counts a full interval although only part of it had passed.
        if (unreadMs > connection.memory().stallTimeoutMs(maxMs)) {
            connection.close();
        }
    }
}
