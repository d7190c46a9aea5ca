package io.ternmq.admin;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The trace of one message: its state in each group, and the trace events that clients reported.
 *
 * @param groups the groups that consume its topic, sorted by name
 * @param reports events from clients with tracing enabled, oldest first
 * @param isReported false if clients do not trace or their events have been deleted
 * @param truncated true if more groups consume the topic than are listed; otherwise null
 * @param hidden true if groups are left out because the caller may not see them; otherwise null
 */
public record MessageTrace(
        MessageView message,
        List<GroupTrace> groups,
        List<Report> reports,
        boolean isReported,
        @Nullable Boolean truncated,
        @Nullable Boolean hidden) {
    public enum Standing {
        /** Not yet delivered. */
        WAITING,
        /** Delivered and not yet acknowledged. */
        HELD,
        /** Failed and waiting for redelivery. */
        RETRYING,
        /** Acknowledged or filtered out. */
        DONE,
        DEAD
    }

    /**
     * @param attempts the known number of unacknowledged deliveries
     * @param failures oldest first
     * @param holder host and port of the consumer that holds the lease; null if no consumer holds a lease, or if the
     *     consumer pulled the message by offset
     * @param until when the message is redelivered or its lease expires; null if unknown
     */
    public record GroupTrace(
            @Name(Name.Of.GROUP) String group,
            Standing standing,
            int attempts,
            List<Failure> failures,
            @Nullable String holder,
            @Nullable Instant until) {}

    /**
     * @param time when the message was sent back
     * @param attempt the attempt number, from 1
     * @param consumer host and port of the consumer; null if unknown
     * @param reason as reported by the client; may be null
     * @param isLast whether the message was then dead-lettered
     */
    public record Failure(
            Instant time,
            int attempt,
            @Nullable String consumer,
            @Nullable String reason,
            boolean isLast) {}

    public enum Deed {
        SENT,
        /** Processing began. */
        BEGAN,
        /** Processing ended. */
        HANDLED
    }

    /**
     * @param time by the client's clock
     * @param client its host; null if not reported
     * @param tookMs the duration; null for a start event
     * @param isSuccess null for a start event
     */
    public record Report(
            Instant time,
            Deed deed,
            @Name(Name.Of.GROUP) String group,
            @Nullable String client,
            @Nullable Long tookMs,
            @Nullable Boolean isSuccess) {}
}
