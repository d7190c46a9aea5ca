package io.ternmq.checker.client;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Outcome;
import java.time.Duration;
import java.util.Map;

/** A member of a consumer group. Its methods are called on any thread. */
public interface Subscriber {
    Duration RETRY_DELAY = Duration.ofMillis(300);

    /**
     * A delivered message.
     *
     * @param offset -1 if the protocol does not tell
     * @param requestedMicros a time before the lease began
     */
    record Delivery(String body, Map<Field, String> fields, String partition, long offset, long requestedMicros) {}

    /** Acknowledges a message. */
    interface Acknowledgement {
        void send() throws Exception;
    }

    String group();

    String topic();

    boolean isOrdered();

    /** Returns the tag or the property that messages must have, or nothing. */
    Map<Field, String> filter();

    /** Returns the empty string for a regular consumer. */
    String lane();

    /** Returns how often a message is delivered before it becomes a dead letter. */
    int attempts();

    /** Returns OK to acknowledge the message, FAILED to retry it, and UNKNOWN to let its lease expire. */
    Outcome handle(Delivery delivery);

    /** For clients that show the application the result of an acknowledgement. */
    void acknowledge(Delivery delivery, Acknowledgement acknowledgement);
}
