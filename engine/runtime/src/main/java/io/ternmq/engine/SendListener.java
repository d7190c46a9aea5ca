package io.ternmq.engine;

import org.jspecify.annotations.Nullable;

/** Receives the outcome of a send, once, on any thread. It must not block. */
@FunctionalInterface
public interface SendListener<T> {

    /** Reports the result or, if there is none, the failure. */
    void onComplete(@Nullable T result, @Nullable Throwable failure);

    /**
     * Reports a result as {@link #onComplete} does, for an engine that completes many sends at once.
     *
     * @return a task that the engine must run on its {@link Engine#callbacks} executor, or null
     */
    default @Nullable Runnable onStored(T result) {
        onComplete(result, null);
        return null;
    }
}
