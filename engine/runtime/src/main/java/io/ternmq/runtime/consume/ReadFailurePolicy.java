package io.ternmq.runtime.consume;

import io.ternmq.engine.StoredMessage;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Decides what happens to a message that was read by offset and whose handler threw. */
interface ReadFailurePolicy {

    sealed interface Verdict {}

    /** The member keeps the message, and handles it again before the later ones of its key. */
    record RetryInPlace(Duration delay) implements Verdict {}

    /** @param action takes the message off this member; called again if it fails */
    record SendBack(Supplier<CompletableFuture<Void>> action) implements Verdict {}

    /**
     * Runs on the handler's thread, and may block.
     *
     * @param isOrdered whether later messages wait for this one
     */
    Verdict failed(StoredMessage message, Throwable failure, boolean isOrdered);

    /** Returns whether {@link #failed} may end the message's attempts. May block. */
    boolean mayGiveUp(StoredMessage message, Throwable failure);

    /** Returns whether an operator has paused the group, so that the messages which the member keeps must wait. Blocks. */
    default boolean isPaused() {
        return false;
    }
}
