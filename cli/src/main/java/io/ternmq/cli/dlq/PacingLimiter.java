package io.ternmq.cli.dlq;

import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.NanoClock;

/** A rate limiter that spaces operations evenly and does not catch up after delays. Not thread-safe. */
final class PacingLimiter {

    private static final long SECOND_NS = 1_000_000_000;

    private final NanoClock clock;
    private final long intervalNs;
    private long nextNs;

    PacingLimiter(int ratePerSecond, NanoClock clock) {
        this.clock = clock;
        this.intervalNs = SECOND_NS / ratePerSecond;
        this.nextNs = clock.nanoTime();
    }

    /** Waits until the next operation is due; returns early if the thread is interrupted. */
    void await() {
        long nowNs = clock.nanoTime();
        while (nextNs - nowNs > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(nextNs - nowNs);
            nowNs = clock.nanoTime();
        }
        nextNs = Math.max(nextNs, nowNs) + intervalNs;
    }

    /**
     * Delays the next operation by {@code count} intervals. Call this if the last operation was a batch that included
     * {@code count} additional operations.
     */
    void charge(int count) {
        nextNs += count * intervalNs;
    }
}
