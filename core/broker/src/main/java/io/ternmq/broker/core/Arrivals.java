package io.ternmq.broker.core;

import io.ternmq.broker.request.Client;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.copy.ForwardQueues;
import java.util.concurrent.CompletableFuture;

/** Waits for messages in a shard's {@link ForwardQueues}. Thread-safe. */
public interface Arrivals {
    /**
     * Completes once the message is in its partition, on any thread. If that takes too long, fails with a
     * {@link io.ternmq.protocol.request.RejectedException} of an unknown outcome; the message still arrives later.
     *
     * @param offset the message's offset in the queue for the destination shard
     */
    CompletableFuture<ForwardQueues.StoredAt> await(int destination, long offset);

    /** Like {@link #await(int, long)}, and responds on the client's event loop. */
    default void await(Client client, int destination, long offset, Callback<ForwardQueues.StoredAt> callback) {
        var _ = await(destination, offset)
                .whenComplete((stored, failure) -> client.replies().run(() -> {
                    if (failure instanceof RejectedException late) {
                        callback.onUnknown(late.detail());
                    } else {
                        callback.onSuccess(stored);
                    }
                }));
    }

    /** Returns the instance for a shard that runs without the others. */
    static Arrivals never() {
        return (destination, offset) -> CompletableFuture.failedFuture(late(destination));
    }

    /** Returns the failure of a wait. */
    static RejectedException late(int destination) {
        return new RejectedException(
                ErrorCode.OUTCOME_UNKNOWN,
                "the message is stored, and reaches its partition once shard " + destination
                        + " responds; do not send it again");
    }
}
