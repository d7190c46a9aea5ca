package io.ternmq.server.problem;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.EpochClock;

/** The system clock, which a test can set forward or back. */
final class ShiftedClock implements EpochClock {
    private final AtomicLong aheadMs = new AtomicLong();

    @Override
    public long time() {
        return System.currentTimeMillis() + aheadMs.get();
    }

    void advance(Duration time) {
        aheadMs.addAndGet(time.toMillis());
    }
}
