package io.ternmq.runtime.consume;

import java.util.concurrent.CompletableFuture;

/** The consumption of one topic by one consumer. Thread-safe. */
interface TopicConsumption {

    void resume();

    void pause();

    /**
     * Stops receiving and releases messages whose handlers have not started. The future completes when no handler is
     * running.
     */
    CompletableFuture<Void> stop();

    /** Starts the batches that wait to be filled. Returns whether any received message is unfinished. */
    boolean flush();

    /** Gives up on handlers that are still running, so that their messages go to other members. */
    default void abandon() {}
}
