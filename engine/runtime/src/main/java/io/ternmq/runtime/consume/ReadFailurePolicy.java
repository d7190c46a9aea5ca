package io.ternmq.runtime.consume;

import io.ternmq.engine.StoredMessage;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Decides what happens to a message that was read by offset and whose handler threw. */
@FunctionalInterface
interface ReadFailurePolicy {

    /**
     * Handles a handler failure.
     *
     * @return the action that sends the message back; called again if it fails
     */
    Supplier<CompletableFuture<Void>> failed(StoredMessage message, Throwable failure);
}
