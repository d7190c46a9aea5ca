package io.ternmq.log;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/** A manual clock. Time can elapse, or the wall clock can jump as it does when NTP corrects it. Thread-safe. */
public final class TurnedClock implements EpochClock, NanoClock {
    private final AtomicReference<Reading> reading;

    private record Reading(long timeMs, long passedMs) {}

    /** @param timeMs the initial time, in epoch milliseconds */
    public TurnedClock(long timeMs) {
        this.reading = new AtomicReference<>(new Reading(timeMs, 0));
    }

    @Override
    public long time() {
        return reading.get().timeMs;
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(reading.get().passedMs);
    }

    /** Lets time elapse. */
    public void advance(long millis) {
        reading.updateAndGet(now -> new Reading(now.timeMs + millis, now.passedMs + millis));
    }

    /** Lets time elapse until the wall clock shows {@code timeMs}. */
    public void update(long timeMs) {
        reading.updateAndGet(now -> new Reading(timeMs, now.passedMs + timeMs - now.timeMs));
    }

    /** Moves the wall clock forward, or back if negative, without any time elapsing. */
    public void step(long millis) {
        reading.updateAndGet(now -> new Reading(now.timeMs + millis, now.passedMs));
    }
}
