package io.ternmq.schedule;

import io.ternmq.admin.ScheduleAdmin;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The runtime state of a schedule, including its next tick. Schedule thread only. */
final class ActiveSchedule {
    /** A scheduled run (tick) that is this late counts as missed. */
    static final long LATE_MS = 60_000;
    /** The maximum number of missed ticks to catch up on; older ones are skipped. */
    static final int CATCH_UP_MAX = 1_000;

    private static final int NEXT_SHOWN = 5;
    /**
     * How far in the future the stored progress may be. Beyond that, the clock is assumed to have been wrong when the
     * progress was stored, and the schedule restarts from the current time.
     */
    private static final long CLOCK_BACK_MS_MAX = 3_600_000;

    private final ScheduleDefinition definition;
    private final Ticks ticks;
    private ScheduleProgress progress;
    private ScheduleStore.Stored stored;
    /** The progress before the schedule restarted at an earlier time. It counts again once the clock has passed it. */
    private long formerDoneMs;

    private long dueMs;
    private boolean catchingUp;
    private @Nullable String waiting;

    ActiveSchedule(ScheduleDefinition definition, Ticks ticks, ScheduleStore.Stored stored, long nowMs) {
        this.definition = definition;
        this.ticks = ticks;
        this.stored = stored;
        this.progress = stored.progress();
        if (progress.doneMs() > nowMs + CLOCK_BACK_MS_MAX) {
            formerDoneMs = progress.doneMs();
            progress = new ScheduleProgress(nowMs, progress.sent(), progress.last());
        }
        planNext();
    }

    /** Takes over what the replaced instance knows beyond the stored progress, and returns this one. */
    ActiveSchedule replacing(@Nullable ActiveSchedule before) {
        if (before != null) {
            formerDoneMs = Math.max(formerDoneMs, before.formerDoneMs);
        }
        return this;
    }

    ScheduleDefinition schedule() {
        return definition;
    }

    ScheduleProgress progress() {
        return progress;
    }

    ScheduleStore.Stored stored() {
        return stored;
    }

    /** Returns the time of the next send attempt, or {@link Ticks#NEVER}. */
    long dueMs() {
        return dueMs;
    }

    /** Returns the fire time whose message is due now, possibly a missed one; {@link Ticks#NEVER} if none is due. */
    long tick(long nowMs) {
        if (formerDoneMs > progress.doneMs() && nowMs >= formerDoneMs) {
            progress = progress.upTo(formerDoneMs);
        }
        long first = ticks.after(progress.doneMs());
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
        return switch (definition.missed()) {
            case NONE -> recent;
            case LATEST -> recent <= nowMs ? recent : PastTicks.firstOfLatest(ticks, progress.doneMs(), nowMs, 1);
            case ALL -> {
                catchingUp = true;
                yield PastTicks.firstOfLatest(ticks, progress.doneMs(), nowMs, CATCH_UP_MAX);
            }
        };
    }

    ScheduleStore.Stored storedWith(ScheduleProgress next) {
        return new ScheduleStore.Stored(stored.definition(), next);
    }

    void onStored(ScheduleProgress next) {
        progress = next;
        stored = storedWith(next);
        waiting = null;
        planNext();
    }

    /** Schedules a retry after a temporary send failure. */
    void retryAt(long timeMs, String reason) {
        dueMs = timeMs;
        waiting = reason;
    }

    private void planNext() {
        dueMs = definition.paused() ? Ticks.NEVER : ticks.after(progress.doneMs());
    }

    ScheduleAdmin.Status view(long nowMs) {
        List<Instant> next =
                definition.paused() ? List.of() : next(ticks, Math.max(nowMs, progress.doneMs()), NEXT_SHOWN);
        return new ScheduleAdmin.Status(definition.schedule(true), next, progress.sent(), progress.last(), waiting);
    }

    static List<Instant> next(Ticks ticks, long nowMs, int count) {
        List<Instant> next = new ArrayList<>();
        for (long tick = ticks.after(nowMs); tick != Ticks.NEVER && next.size() < count; tick = ticks.after(tick)) {
            next.add(Instant.ofEpochMilli(tick));
        }
        return next;
    }
}
