package io.ternmq.node;

import io.ternmq.broker.request.Client;
import io.ternmq.protocol.request.Callback;
import org.jspecify.annotations.Nullable;

/**
 * A request that runs at a shard's leader. To be sent to another node, it must be a {@linkplain Node#register
 * registered} Java record, and {@link io.ternmq.protocol.codec.RecordCodec} must be able to encode it and its result.
 */
public interface ShardRequest<R> {
    /**
     * Authorizes and starts the request. Runs on an event loop and must not block.
     *
     * @param callback to be invoked once, on the client's event loop
     * @throws io.ternmq.protocol.request.RejectedException to reject the request; the callback must then not be invoked
     */
    void execute(LocalShard shard, Client client, Callback<R> callback);

    /** Returns whether the request may be repeated on the same shard after an unknown outcome. */
    default boolean isIdempotent() {
        return false;
    }

    /**
     * Returns whether the request changes topics, groups or settings, or is a read barrier. If so, a result from a remote leader is delayed
     * until {@link ShardHandle#catalog} shows the change on the calling node, but for at most two seconds.
     */
    default boolean changesCatalog() {
        return false;
    }

    /**
     * Returns the result that a forwarding node gives its caller if it has no memory for the messages of this one. The
     * caller then requests them again. Returns null if the result has no such messages.
     */
    default @Nullable R withoutMessages(R result) {
        return null;
    }

    /** Returns whether the result holds something, such as leases, that {@link #onUndelivered} must release. */
    default boolean needsDelivery(R result) {
        return false;
    }

    /**
     * Runs at the leader if a result that {@linkplain #needsDelivery needs delivery} did not reach the caller. That
     * happens if the caller cancelled or disconnected, or if the node that forwarded the request failed.
     */
    default void onUndelivered(LocalShard shard, Client client, R result) {}
}
