package io.ternmq.schedule;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.CronForm;
import io.ternmq.admin.ScheduleAdmin;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** When a schedule fires. */
public sealed interface Timing {

    /** Throws {@link AdminException} if the time zone is unknown. */
    static Timing of(ScheduleAdmin.CronTiming cron) {
        return new Cron(cron.expression(), cron.form(), zone(cron.timeZone()));
    }

    /** Returns the system's zone for null. Throws {@link AdminException} if the zone is unknown. */
    static ZoneId zone(@Nullable String zone) {
        try {
            return zone == null ? ZoneId.systemDefault() : ZoneId.of(zone);
        } catch (DateTimeException unknown) {
            throw AdminException.invalid("timeZone: " + zone + " (expected: a name such as Europe/Berlin or UTC)");
        }
    }

    record Cron(String expression, CronForm form, ZoneId zone) implements Timing {}

    /**
     * A fixed interval.
     *
     * @param startMs the first fire time in epoch milliseconds; 0 lets {@link ScheduleService#put} choose
     */
    record Interval(long everyMs, long startMs) implements Timing {
        private static final long EVERY_MS_MIN = 1_000;
        private static final long EVERY_MS_MAX = TimeUnit.DAYS.toMillis(366);

        /** Throws {@link AdminException} for an interval that is too short or too long. */
        public Interval {
            if (everyMs < EVERY_MS_MIN || everyMs > EVERY_MS_MAX || startMs < 0) {
                throw AdminException.invalid(
                        startMs < 0
                                ? "start: " + startMs + " (expected: a time after 1970)"
                                : "every: " + everyMs + " ms (expected: 1 s to 366 days)");
            }
        }
    }
}
