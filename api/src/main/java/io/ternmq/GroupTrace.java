package io.ternmq;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What a consumer group has done with a message.
 *
 * @param group the group name
 * @param state the message's state in the group
 * @param attempts the known number of deliveries that were not acknowledged
 * @param failures the recorded failures, oldest first; an engine may record only the last one
 */
public record GroupTrace(String group, State state, int attempts, List<Failure> failures) {

    /** Creates the trace with a copy of the list. */
    public GroupTrace {
        failures = List.copyOf(failures);
    }

    /** The state of a message in a group. */
    public enum State {
        /** Not delivered yet. */
        WAITING,
        /** Delivered and not acknowledged yet. */
        IN_FLIGHT,
        /** Failed, and waiting for its next attempt. */
        RETRYING,
        /** Acknowledged or filtered out. */
        DONE,
        /** Dead-lettered. */
        DEAD
    }

    /**
     * A failed attempt.
     *
     * @param time when it failed
     * @param attempt its number, starting at 1
     * @param reason what the consumer reported, if anything
     */
    public record Failure(Instant time, int attempt, Optional<String> reason) {}
}
