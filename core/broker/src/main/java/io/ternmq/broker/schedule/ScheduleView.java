package io.ternmq.broker.schedule;

import io.ternmq.admin.LastRun;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A schedule with its status.
 *
 * @param next the next fire times, earliest first; empty while it is paused
 * @param sent the number of messages sent
 * @param last the latest run; null before the first
 * @param waiting why the due message cannot be sent yet; normally null
 */
public record ScheduleView(
        ScheduleDefinition schedule,
        List<Instant> next,
        long sent,
        @Nullable LastRun last,
        @Nullable String waiting) {}
