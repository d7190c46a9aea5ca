package io.ternmq.schedule;

import io.ternmq.admin.LastRun;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a schedule.
 *
 * @param doneMs all ticks up to this time, in epoch milliseconds, have been handled
 * @param last the latest run; null before the first
 */
public record ScheduleProgress(
        long doneMs, long sent, @Nullable LastRun last) {
    private static final int ERROR_CHARS_MAX = 300;

    static ScheduleProgress from(long nowMs) {
        return new ScheduleProgress(nowMs, 0, null);
    }

    ScheduleProgress sent(long tickMs, long nowMs, String messageId) {
        return new ScheduleProgress(
                Math.max(doneMs, tickMs),
                sent + 1,
                new LastRun(Instant.ofEpochMilli(tickMs), Instant.ofEpochMilli(nowMs), messageId, null));
    }

    ScheduleProgress failed(long tickMs, long nowMs, String error) {
        String text = error.isEmpty() ? "unknown" : error.substring(0, Math.min(error.length(), ERROR_CHARS_MAX));
        return new ScheduleProgress(
                Math.max(doneMs, tickMs),
                sent,
                new LastRun(
                        Instant.ofEpochMilli(tickMs), Instant.ofEpochMilli(nowMs), null, text.replace('\u0002', ' ')));
    }

    /** Records a manual run, which does not affect the ticks. */
    ScheduleProgress manualRun(long nowMs, String messageId) {
        return new ScheduleProgress(doneMs, sent + 1, sent(nowMs, nowMs, messageId).last);
    }

    ScheduleProgress upTo(long tickMs) {
        return new ScheduleProgress(Math.max(doneMs, tickMs), sent, last);
    }
}
