package io.ternmq.remoting.connection;

import io.ternmq.protocol.remoting.RemotingFrame;

/** Handles the requests of one or more codes. Confined to one event loop, so it may reuse mutable state. */
@FunctionalInterface
public interface RemotingHandler {
    /**
     * Handles a request, synchronously or asynchronously.
     *
     * @param exchange must be completed exactly once
     * @param request its body is released when this method returns; retain it to use it later
     */
    void handle(Exchange exchange, RemotingFrame request);
}
