package io.ternmq.junit;

import java.time.Duration;
import java.time.Instant;

/**
 * The manual clock of a test's queue. It always starts at 2026-01-01T00:00:00Z and moves only when the test advances
 * it. Compute times for a {@link io.ternmq.Message} from {@link #now}, not from {@link Instant#now}:
 * {@code deliverAt(clock.now().plusSeconds(5))}. Thread-safe.
 */
public interface TestClock {

    /**
     * Creates a clock for one queue that a test opens itself: {@code TernMQ.at("mem:").using(clock).open()}.
     *
     * @return a new manual clock
     */
    static TestClock standing() {
        return new ManualClock();
    }

    /** Returns the queue's current time. */
    Instant now();

    /**
     * Advances the clock. It first waits for running handlers, so that their retries are scheduled relative to the
     * time before the advance. This wait lasts at most half a second of real time, since a handler may be waiting for
     * the test. On return the queue has observed the new time, and due messages are being delivered to handlers on
     * other threads.
     *
     * <p>The leases of running handlers never expire, however far the clock advances. The leases of a
     * {@link io.ternmq.Receiver} expire normally.
     *
     * @param duration a positive duration
     */
    void advance(Duration duration);
}
