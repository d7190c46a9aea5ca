package io.ternmq.node;

/** A call in progress. */
public interface Cancellable {
    /**
     * Abandons the call: its callback is not invoked afterwards, and a waiting request sees a closed client. The
     * request may still take effect. Call on the caller's event loop.
     */
    void cancel();
}
