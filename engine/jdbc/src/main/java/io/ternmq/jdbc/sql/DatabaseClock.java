package io.ternmq.jdbc.sql;

import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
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

    /**
     * Call before a query for the database's time, and pass its result to the consumer. The time may be as old as the
     * whole round trip, so the estimate moves only as far as needed to lie within that range. Otherwise a late response
     * would set this clock back, and delayed messages would become due early.
     */
    public LongConsumer sampler() {
        long beginNanos = nanoTime.getAsLong();
        return databaseMs -> {
            long estimateMs = nowMs();
            long nanos = nanoTime.getAsLong();
            long latestMs = databaseMs + TimeUnit.NANOSECONDS.toMillis(nanos - beginNanos);
            sample = new Sample(Math.max(databaseMs, Math.min(estimateMs, latestMs)), nanos);
        };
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
