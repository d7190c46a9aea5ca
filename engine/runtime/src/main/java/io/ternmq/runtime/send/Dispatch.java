package io.ternmq.runtime.send;

import io.ternmq.Partition;
import io.ternmq.engine.SendListener;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** The send operation to run on the selected partition. */
@FunctionalInterface
public interface Dispatch<T> {

    /**
     * Runs the operation, and either throws or notifies the listener.
     *
     * @param routeSize see {@link io.ternmq.engine.OutgoingMessage#routeSize}; an operation may ignore it
     */
    void to(Partition partition, int routeSize, SendListener<T> listener);

    /** Like {@link #to}, for an operation that needs the partitions among which the choice was made. */
    default void among(List<Partition> partitions, Partition partition, int routeSize, SendListener<T> listener) {
        to(partition, routeSize, listener);
    }

    /** Returns false if a further attempt might not be recognized as a repeat of an earlier one. */
    default boolean mayRetry() {
        return true;
    }

    /** Returns whether giving up would leave a change half done, so that only the timeout ends the wait for a busy queue. */
    default boolean isPartlyDone() {
        return false;
    }

    /** Called when the sender stops waiting although an attempt may still take effect. */
    default void onAbandoned() {}

    /** @param operation takes the partition and the route size */
    static <T> Dispatch<T> of(BiFunction<Partition, Integer, CompletableFuture<T>> operation) {
        return (partition, routeSize, listener) -> {
            var _ = operation.apply(partition, routeSize).whenComplete(listener::onComplete);
        };
    }
}
