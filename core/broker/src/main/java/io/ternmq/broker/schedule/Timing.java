package io.ternmq.broker.schedule;

import io.ternmq.admin.CronForm;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import java.time.ZoneId;
import java.util.concurrent.TimeUnit;

/** When a schedule fires. */
public sealed interface Timing {
    /** A cron expression with its dialect and time zone. */
    record Cron(String expression, CronForm form, ZoneId zone) implements Timing {}

    /**
     * A fixed interval.
     *
     * @param startMs the first fire time in epoch milliseconds; 0 lets {@link ScheduleService#put} choose
     */
    record Interval(long everyMs, long startMs) implements Timing {
        private static final long EVERY_MS_MIN = 1_000;
        private static final long EVERY_MS_MAX = TimeUnit.DAYS.toMillis(366);

        /** Throws {@link RejectedException} for an interval that is too short or too long. */
        public Interval {
            if (everyMs < EVERY_MS_MIN || everyMs > EVERY_MS_MAX || startMs < 0) {
                throw new RejectedException(
                        ErrorCode.ILLEGAL,
                        startMs < 0
                                ? "start: " + startMs + " (expected: a time after 1970)"
                                : "every: " + everyMs + " ms (expected: 1 s to 366 days)");
            }
        }
    }
}
