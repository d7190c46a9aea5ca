package io.ternmq.admin;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Manages schedules, which send a message on a cron expression or at a fixed interval. An operation on a schedule that
 * does not exist throws.
 */
public interface ScheduleAdmin {
    /** Returns all schedules, sorted by name. */
    List<Status> list();

    Status get(String name);

    /** Creates or replaces a schedule. If its timing changes, fire times that were already due are skipped. */
    @Audited(value = "schedule set", parameters = "*")
    Status put(Schedule schedule);

    /** Deletes a schedule, but not its messages, and returns its last state. */
    @Audited("schedule delete")
    Status delete(String name);

    @Audited("schedule pause")
    Status pause(String name);

    @Audited("schedule resume")
    Status resume(String name);

    /** Sends the schedule's message now, without affecting its regular fire times. */
    @Audited("schedule run")
    Status run(String name);

    List<Instant> times(CronTiming cron, int count);

    /** @param timeZone null for the server's */
    record CronTiming(
            String expression, CronForm form, @Nullable String timeZone) {
        @Override
        public String toString() {
            return expression + " (" + form.name().toLowerCase(Locale.ROOT) + (timeZone == null ? "" : ", " + timeZone)
                    + ")";
        }
    }

    /**
     * @param cron null for a fixed interval
     * @param startMs the first fire time of an interval schedule, in epoch milliseconds; 0 starts a new schedule now,
     *     and keeps the start time of an existing schedule
     * @param paused null keeps the state of an existing schedule
     * @param properties the message's properties under their wire names, including keys and tags
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Schedule(
            String name,
            @Nullable CronTiming cron,
            long everyMs,
            long startMs,
            MissedTicks missed,
            @Nullable Boolean paused,
            @Name String topic,
            Map<String, String> properties,
            byte[] body) {

        /** Returns a copy that neither pauses nor resumes an existing schedule. */
        public Schedule keepingPause() {
            return new Schedule(name, cron, everyMs, startMs, missed, null, topic, properties, body);
        }
    }

    /**
     * @param next the next fire times; empty while it is paused
     * @param last null before the first run
     * @param waiting why the due message cannot be sent yet; normally null
     */
    record Status(
            Schedule schedule,
            List<Instant> next,
            long sent,
            @Nullable LastRun last,
            @Nullable String waiting) {}
}
