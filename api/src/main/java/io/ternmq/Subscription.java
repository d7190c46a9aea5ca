package io.ternmq;

import java.time.Duration;
import java.util.Set;

/** A running member of a consumer group. */
public interface Subscription extends AutoCloseable {

    /**
     * Returns the consumer group.
     *
     * @return the group name
     */
    String group();

    /**
     * Returns the subscribed topics.
     *
     * @return the topic names
     */
    Set<String> topics();

    /** Stops receiving messages. Those already received are still handled. */
    void pause();

    /** Resumes receiving messages. */
    void resume();

    /**
     * Returns whether this member is paused.
     *
     * @return true between {@link #pause} and {@link #resume}
     */
    boolean isPaused();

    /**
     * Returns the group's lag. For a broadcast consumer, returns this member's lag.
     *
     * @return the lag over all subscribed topics
     */
    Lag lag();

    /**
     * Leaves the group: stops receiving, waits up to the close timeout for running handlers, and releases messages
     * whose handlers have not started. Does not wait when called from a handler of this subscription.
     */
    @Override
    void close();

    /**
     * Like {@link #close()}, with an explicit timeout.
     *
     * @param timeout how long to wait for running handlers
     * @return whether all handlers finished; the messages of unfinished ones are redelivered to other members
     */
    boolean close(Duration timeout);
}
