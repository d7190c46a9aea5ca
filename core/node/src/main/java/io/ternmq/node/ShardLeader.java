package io.ternmq.node;

import io.ternmq.protocol.request.Callback;

/**
 * Executes the requests of a {@link ShardHandle}. An implementation is either a local shard or the link to another
 * node.
 */
public interface ShardLeader {
    /**
     * Makes one attempt. Call on the caller's event loop.
     *
     * @param callback invoked once on that loop unless the attempt is cancelled; a rejection with {@code STOPPED}
     *     means that the request was not executed
     */
    <R> Cancellable attempt(Caller caller, ShardRequest<R> request, Callback<? super R> callback);

    /** Returns whether an attempt would reach the leader now. */
    default boolean isConnected() {
        return true;
    }

    /** Returns whether this node's view of the shard contains everything that the leader had two seconds ago. */
    default boolean isReplicaCurrent() {
        return true;
    }

    /** Like {@link #isReplicaCurrent}, but false while the leader is starting or resigning, and so reports no position. */
    default boolean hasReplicaCaughtUp() {
        return isReplicaCurrent();
    }
}
