package io.ternmq.checker.client;

import io.ternmq.checker.history.Outcome;
import java.time.Duration;

/** A member of a consumer group. Its methods are called on any thread. */
public interface Subscriber {
    Duration RETRY_DELAY = Duration.ofMillis(300);

    /**
     * A delivered message.
     *
     * @param offset -1 if the protocol does not tell
     * @param requestedMicros a time before the lease began
     */
    record Delivery(String body, String partition, long offset, long requestedMicros) {}

    /** Acknowledges a message. */
    interface Acknowledgement {
        void send() throws Exception;
    }

    String group();

    String topic();

    boolean isOrdered();

    /** Returns how often a message is delivered before it becomes a dead letter. */
    int attempts();

    /** Returns OK to acknowledge the message, FAILED to retry it, and UNKNOWN to let its lease expire. */
    Outcome handle(Delivery delivery);

    /** For clients that show the application the result of an acknowledgement. */
    void acknowledge(Delivery delivery, Acknowledgement acknowledgement);
}
