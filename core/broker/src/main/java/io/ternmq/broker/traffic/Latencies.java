package io.ternmq.broker.traffic;

import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** A latency histogram with fixed buckets. Thread-safe. */
public final class Latencies {
    private static final long[] BOUNDS_MS = {
        0, 1, 3, 5, 10, 30, 50, 100, 200, 300, 500, 1_000, 2_000, 3_000, 4_000, 5_000, 10_000, 60_000, 600_000,
        3_600_000
    };

    private final LongAdder[] counts = IntStream.rangeClosed(0, BOUNDS_MS.length)
            .mapToObj(i -> new LongAdder())
            .toArray(LongAdder[]::new);
    private final LongAdder sumMs = new LongAdder();
    private final LongAccumulator maxMs = new LongAccumulator(Math::max, 0);

    Latencies() {}

    void add(long latencyMs) {
        int i = 0;
        while (i < BOUNDS_MS.length && latencyMs > BOUNDS_MS[i]) {
            i++;
        }
        counts[i].increment();
        sumMs.add(Math.max(0, latencyMs));
        maxMs.accumulate(latencyMs);
    }

    /** Returns the upper bounds of the buckets. One further bucket is unbounded. */
    public static long[] boundsMs() {
        return BOUNDS_MS.clone();
    }

    public long[] counts() {
        return IntStream.range(0, counts.length).mapToLong(i -> counts[i].sum()).toArray();
    }

    public long sumMs() {
        return sumMs.sum();
    }

    public long maxMs() {
        return maxMs.get();
    }

    /**
     * Returns the number of samples above {@code fromMs} and up to {@code toMs}. Both must be values of
     * {@link #boundsMs}.
     */
    public long countBetween(long fromMs, long toMs) {
        long count = 0;
        for (int i = 0; i < counts.length; i++) {
            long boundMs = i < BOUNDS_MS.length ? BOUNDS_MS[i] : Long.MAX_VALUE;
            count += boundMs > fromMs && boundMs <= toMs ? counts[i].sum() : 0;
        }
        return count;
    }

    /**
     * Returns a quantile, interpolated within its bucket; 0 if there are no samples.
     *
     * @param quantile 0 to 1
     */
    public double quantileMs(double quantile) {
        long[] all = counts();
        double wanted = quantile * LongStream.of(all).sum();
        double before = 0;
        for (int i = 0; i < all.length; i++) {
            if (all[i] > 0 && before + all[i] >= wanted) {
                long fromMs = i == 0 ? 0 : BOUNDS_MS[i - 1];
                long toMs = Math.min(maxMs(), i < BOUNDS_MS.length ? BOUNDS_MS[i] : Long.MAX_VALUE);
                return fromMs + Math.max(0, toMs - fromMs) * (wanted - before) / all[i];
            }
            before += all[i];
        }
        return 0;
    }
}
