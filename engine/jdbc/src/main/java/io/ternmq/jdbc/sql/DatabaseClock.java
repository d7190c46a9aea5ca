package io.ternmq.jdbc.sql;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The database's time, sampled periodically and extrapolated with the local monotonic clock. Thread-safe. */
public final class DatabaseClock {

    private final LongSupplier nanoTime;
    private volatile Sample sample;

    private record Sample(long databaseMs, long nanos) {}

    /** @param databaseMs the first sample, in epoch milliseconds */
    public DatabaseClock(LongSupplier nanoTime, long databaseMs) {
        this.nanoTime = nanoTime;
        this.sample = new Sample(databaseMs, nanoTime.getAsLong());
    }

    /** Records a sample that was just received. */
    public void set(long databaseMs) {
        sample = new Sample(databaseMs, nanoTime.getAsLong());
    }

    /** Returns the estimated database time in epoch milliseconds. */
    public long nowMs() {
        Sample last = sample;
        return last.databaseMs() + TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - last.nanos());
    }

    /** Returns the milliseconds since the last sample, including any time this process was paused. */
    public long sampleAgeMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - sample.nanos());
    }
}
