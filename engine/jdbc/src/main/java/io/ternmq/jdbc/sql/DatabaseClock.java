package io.ternmq.jdbc.sql;

import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** The database's time, sampled periodically and extrapolated with the local monotonic clock. Thread-safe. */
public final class DatabaseClock {

    private static final long EARLY_MS_MAX = 10;
    private static final long LATE_MS_MAX = 1_000;
    private static final long ERROR_MS_MAX = 250;

    private final LongSupplier nanoTime;
    private volatile Sample sample;
    private long offsetMs;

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

    /** Like {@link #nowMs}, but prefers the local time if the two differ by no more than an estimate can be wrong. */
    public long nowMsUnlessClose(long localMs) {
        long estimateMs = nowMs();
        return Math.abs(estimateMs - localMs) <= ERROR_MS_MAX ? localMs : estimateMs;
    }

    /** Returns the milliseconds since the last sample, including any time this process was paused. */
    public long sampleAgeMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - sample.nanos());
    }

    /**
     * Converts a time of the local clock to the database's. The offset stays the same until the clocks drift apart, so
     * that equal times stay equal, and their messages keep their order.
     */
    public synchronized long fromLocalMs(long localMs, InstantSource local) {
        long beforeMs = nowMs();
        long localNowMs = local.millis();
        long afterMs = nowMs();
        if (offsetMs < beforeMs - localNowMs - EARLY_MS_MAX || offsetMs > afterMs - localNowMs + LATE_MS_MAX) {
            offsetMs = afterMs - localNowMs;
        }
        return localMs + offsetMs;
    }
}
