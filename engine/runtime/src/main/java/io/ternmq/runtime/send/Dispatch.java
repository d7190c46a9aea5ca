package io.ternmq.runtime.send;

import io.ternmq.Partition;
import io.ternmq.engine.SendListener;
import java.util.concurrent.CompletableFuture;

/** The send operation to run on the selected partition. */
@FunctionalInterface
public interface Dispatch<T> {

    CompletableFuture<T> to(Partition partition);

    /**
     * Runs the operation, and either throws or notifies the listener.
     *
     * @param routeSize see {@link io.ternmq.engine.OutgoingMessage#routeSize}; an operation may ignore it
     */
    default void to(Partition partition, int routeSize, SendListener<T> listener) {
        var unused = to(partition).whenComplete(listener::onComplete);
    }
}
