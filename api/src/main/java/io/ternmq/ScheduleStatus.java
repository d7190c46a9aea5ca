package io.ternmq;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The status of a schedule.
 *
 * @param name the schedule name
 * @param timing the cron expression with its dialect and time zone, or the interval
 * @param topic the destination topic
 * @param paused whether the schedule is paused
 * @param next the upcoming fire times, earliest first; empty while paused
 * @param sent the number of messages sent
 * @param last the fire time of the latest run
 * @param messageId the id of that run's message; empty if it could not be sent
 * @param problem why the latest message failed or is still pending
 */
public record ScheduleStatus(
        String name,
        String timing,
        String topic,
        boolean paused,
        List<Instant> next,
        long sent,
        Optional<Instant> last,
        Optional<String> messageId,
        Optional<String> problem) {

    /** Creates the status with a copy of the list. */
    public ScheduleStatus {
        next = List.copyOf(next);
    }
}
