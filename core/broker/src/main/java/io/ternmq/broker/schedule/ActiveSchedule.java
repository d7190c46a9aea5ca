package io.ternmq.broker.schedule;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The runtime state of a schedule, including its next tick. Schedule thread only. */
final class ActiveSchedule {
    /** A tick that is this late counts as missed. */
    static final long LATE_MS = 60_000;
    /** The maximum number of missed ticks to catch up on; older ones are skipped. */
    static final int CATCH_UP_MAX = 1_000;

    private static final int NEXT_SHOWN = 5;
    /**
     * If the stored progress is further in the future than this, the clock is assumed to have been wrong when the
     * progress was stored, and ticks restart from the current time.
     */
    private static final long CLOCK_BACK_MS_MAX = 3_600_000;

    private final ScheduleDefinition scheduleDefinition;
    private final Ticks ticks;
    private ScheduleProgress scheduleProgress;
    private String stored;
    private long dueMs;
    private boolean catchingUp;
    private @Nullable String waiting;

    /** @param stored the serialised progress, as stored in the shard */
    ActiveSchedule(ScheduleDefinition scheduleDefinition, Ticks ticks, String stored, long nowMs) {
        this.scheduleDefinition = scheduleDefinition;
        this.ticks = ticks;
        this.stored = stored;
        this.scheduleProgress = ScheduleProgress.parse(stored);
        if (scheduleProgress.doneMs() > nowMs + CLOCK_BACK_MS_MAX) {
            scheduleProgress = new ScheduleProgress(nowMs, scheduleProgress.sent(), scheduleProgress.last());
        }
        planNext();
    }

    ScheduleDefinition schedule() {
        return scheduleDefinition;
    }

    ScheduleProgress progress() {
        return scheduleProgress;
    }

    /** Returns the serialised progress, as stored in the shard. */
    String stored() {
        return stored;
    }

    /** Returns the time of the next send attempt, or {@link Ticks#NEVER}. */
    long dueMs() {
        return dueMs;
    }

    /** Returns the tick to send now, possibly a missed one; {@link Ticks#NEVER} if none is due. */
    long tick(long nowMs) {
        long first = ticks.after(scheduleProgress.doneMs());
        if (first >= nowMs - LATE_MS) {
            catchingUp = false;
        } else if (!catchingUp) {
            first = afterOutage(nowMs);
        }
        if (first > nowMs) {
            dueMs = first;
            return Ticks.NEVER;
        }
        return first;
    }

    private long afterOutage(long nowMs) {
        long recent = ticks.after(nowMs - LATE_MS - 1);
        return switch (scheduleDefinition.missed()) {
            case NONE -> recent;
            case LATEST ->
                recent <= nowMs ? recent : PastTicks.firstOfLatest(ticks, scheduleProgress.doneMs(), nowMs, 1);
            case ALL -> {
                catchingUp = true;
                yield PastTicks.firstOfLatest(ticks, scheduleProgress.doneMs(), nowMs, CATCH_UP_MAX);
            }
        };
    }

    /** Applies progress that the shard has stored. */
    void onStored(ScheduleProgress next, String nowStored) {
        scheduleProgress = next;
        stored = nowStored;
        waiting = null;
        planNext();
    }

    /** Schedules a retry after a temporary send failure. */
    void retryAt(long timeMs, String reason) {
        dueMs = timeMs;
        waiting = reason;
    }

    private void planNext() {
        dueMs = scheduleDefinition.paused() ? Ticks.NEVER : ticks.after(scheduleProgress.doneMs());
    }

    ScheduleView view(long nowMs) {
        List<Instant> next = scheduleDefinition.paused()
                ? List.of()
                : next(ticks, Math.max(nowMs, scheduleProgress.doneMs()), NEXT_SHOWN);
        return new ScheduleView(scheduleDefinition, next, scheduleProgress.sent(), scheduleProgress.last(), waiting);
    }

    static List<Instant> next(Ticks ticks, long nowMs, int count) {
        List<Instant> next = new ArrayList<>();
        for (long tick = ticks.after(nowMs); tick != Ticks.NEVER && next.size() < count; tick = ticks.after(tick)) {
            next.add(Instant.ofEpochMilli(tick));
        }
        return next;
    }
}
