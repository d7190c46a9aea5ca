package io.ternmq.jdbc.consume;

import io.ternmq.engine.Engine.Scheduler;
import io.ternmq.jdbc.sql.DatabaseClock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/** The clocks and timeouts used for consumption. Thread-safe. */
record ConsumeTime(DatabaseClock clock, InstantSource localClock, Scheduler scheduler, Duration heartbeat) {

    /** A process loses its partitions after this many missed heartbeats. */
    private static final int MISSED_HEARTBEATS_MAX = 4;

    static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /**
     * If a message's retry is delayed for longer than this, the message is evicted from memory and reloaded when it is
     * due.
     */
    static final Duration CACHE_DELAY_MAX = Duration.ofSeconds(10);

    long nowMs() {
        return clock.nowMs();
    }

    Instant instant() {
        return localClock.instant();
    }

    /** Returns how long a process counts as alive after a heartbeat. */
    Duration lease() {
        return heartbeat.multipliedBy(MISSED_HEARTBEATS_MAX);
    }

    /** Returns whether the last heartbeat is recent enough that this process still owns its partitions. */
    boolean holdsLease() {
        return clock.sampleAgeMs()
                < heartbeat.multipliedBy(MISSED_HEARTBEATS_MAX - 1).toMillis();
    }

    void later(Duration delay, Runnable task) {
        scheduler.schedule(delay, task);
    }
}
