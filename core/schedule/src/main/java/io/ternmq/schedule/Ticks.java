package io.ternmq.schedule;

/** The fire times of a schedule. Thread-safe. */
interface Ticks {
    /** There is no further tick. */
    long NEVER = Long.MAX_VALUE;

    /** Returns the fire times of a timing. Throws if its cron expression is invalid. */
    static Ticks of(Timing timing) {
        return timing instanceof Timing.Interval interval
                ? new IntervalTicks(interval.everyMs(), interval.startMs())
                : CronTicks.of((Timing.Cron) timing);
    }

    /** Returns the first tick after the given time, in epoch milliseconds, or {@link #NEVER}. */
    long after(long timeMs);
}
