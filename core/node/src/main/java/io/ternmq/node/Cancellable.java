package io.ternmq.node;

/** A call in progress. */
public interface Cancellable {
    /**
     * Abandons the call. Its callback is not invoked afterwards, and a request that is still waiting behaves as if the
     * client had disconnected. The request may still take effect. Call on the caller's event loop.
     */
    void cancel();
}
