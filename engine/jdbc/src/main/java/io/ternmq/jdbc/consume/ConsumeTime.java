package io.ternmq.jdbc.consume;

import io.ternmq.engine.Engine.Scheduled;
import io.ternmq.jdbc.sql.DatabaseClock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.BiFunction;

/** The clocks and timeouts used for consumption. Thread-safe. */
final class ConsumeTime {

    /** A process loses its partitions after this many missed heartbeats. */
    private static final int BEATS_MISSED_MAX = 4;

    /** The delay before retrying after a failure. */
    static final Duration REST = Duration.ofSeconds(1);

    /** A message whose retry is delayed for longer is evicted from memory. */
    static final Duration KEPT = Duration.ofSeconds(10);

    private final DatabaseClock clock;
    private final InstantSource process;
    private final BiFunction<Duration, Runnable, Scheduled> schedule;
    private final Duration beat;

    /** @param beat the heartbeat interval */
    ConsumeTime(
            DatabaseClock clock,
            InstantSource process,
            BiFunction<Duration, Runnable, Scheduled> schedule,
            Duration beat) {
        this.clock = clock;
        this.process = process;
        this.schedule = schedule;
        this.beat = beat;
    }

    long nowMs() {
        return clock.nowMs();
    }

    Instant instant() {
        return process.instant();
    }

    /** Returns how long a process counts as alive after a heartbeat. */
    Duration lease() {
        return beat.multipliedBy(BEATS_MISSED_MAX);
    }

    /** Returns whether the last heartbeat is recent enough that this process still owns its partitions. */
    boolean isSure() {
        return clock.silentMs() < beat.multipliedBy(BEATS_MISSED_MAX - 1).toMillis();
    }

    void later(Duration delay, Runnable task) {
        Scheduled unused = schedule.apply(delay, task);
    }
}
