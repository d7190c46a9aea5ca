package io.ternmq.client.wire;

import io.ternmq.protocol.remoting.RemotingFrame;

/** Handles requests that servers send to the client. */
@FunctionalInterface
public interface PushHandler {

    /**
     * Handles one request on the connection's event loop. Must not block.
     *
     * @param request valid only during the call
     * @return the response, which is discarded for a one-way request
     */
    PushResponse handle(ServerConnection from, RemotingFrame request);
}
