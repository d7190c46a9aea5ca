package io.ternmq.broker.schedule;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The runtime state of a schedule, including its next tick. Schedule thread only. */
final class Running {
    /** A tick that is this late counts as missed. */
    static final long LATE_MS = 60_000;
    /** The maximum number of missed ticks to catch up on; older ones are skipped. */
    static final int CATCH_UP_MAX = 1_000;

    private static final int NEXT_SHOWN = 5;
    /** If the clock went back further than this, it was wrong before, and ticks restart from now. */
    private static final long CLOCK_BACK_MS_MAX = 3_600_000;

    private final Schedule schedule;
    private final Ticks ticks;
    private Progress progress;
    private String stored;
    private long dueMs;
    private boolean catchingUp;
    private @Nullable String waiting;

    /** @param stored the serialised progress, as stored in the shard */
    Running(Schedule schedule, Ticks ticks, String stored, long nowMs) {
        this.schedule = schedule;
        this.ticks = ticks;
        this.stored = stored;
        this.progress = Progress.parse(stored);
        if (progress.doneMs() > nowMs + CLOCK_BACK_MS_MAX) {
            progress = new Progress(nowMs, progress.sent(), progress.last());
        }
        planNext();
    }

    Schedule schedule() {
        return schedule;
    }

    Progress progress() {
        return progress;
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
        return switch (schedule.missed()) {
            case NONE -> recent;
            case LATEST -> recent <= nowMs ? recent : PastTicks.firstOfLatest(ticks, progress.doneMs(), nowMs, 1);
            case ALL -> {
                catchingUp = true;
                yield PastTicks.firstOfLatest(ticks, progress.doneMs(), nowMs, CATCH_UP_MAX);
            }
        };
    }

    /** Applies progress that the shard has stored. */
    void became(Progress next, String nowStored) {
        progress = next;
        stored = nowStored;
        waiting = null;
        planNext();
    }

    /** Schedules a retry after a temporary send failure. */
    void retryAt(long timeMs, String why) {
        dueMs = timeMs;
        waiting = why;
    }

    private void planNext() {
        dueMs = schedule.paused() ? Ticks.NEVER : ticks.after(progress.doneMs());
    }

    ScheduleView view(long nowMs) {
        List<Instant> next =
                schedule.paused() ? List.of() : next(ticks, Math.max(nowMs, progress.doneMs()), NEXT_SHOWN);
        return new ScheduleView(schedule, next, progress.sent(), progress.last(), waiting);
    }

    static List<Instant> next(Ticks ticks, long nowMs, int count) {
        List<Instant> next = new ArrayList<>();
        for (long tick = ticks.after(nowMs); tick != Ticks.NEVER && next.size() < count; tick = ticks.after(tick)) {
            next.add(Instant.ofEpochMilli(tick));
        }
        return next;
    }
}
