package io.ternmq.client.wire;

/** Receives connection events on the connection's event loop. Must not block. */
public interface ConnectionListener {

    /** Called after each connect or reconnect. The server has no state for this client yet. */
    void opened(ServerConnection serverConnection);

    /** Called when the connection is lost. The next request reopens it. */
    void lost(ServerConnection serverConnection);

    /** Called when requests begin to carry a new token, on the thread that has renewed it. */
    default void tokenChanged() {}
}
