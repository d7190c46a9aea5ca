package io.ternmq.broker.traffic;

import java.util.concurrent.atomic.LongAdder;

/**
 * Measures one traffic stream over the last minute, hour and day. Thread-safe.
 *
 * <p>Counts accumulate lock-free for up to {@link #PERIOD_MS} and are then flushed to the windows, so counting is very
 * cheap. Only the thread that starts a new period takes the lock. A count added while the period changes goes to
 * either the old or the new period, and is never lost.
 */
public final class Meter {
    private static final long SECOND_MS = 1_000;
    private static final long MINUTE_MS = 60 * SECOND_MS;
    private static final long HOUR_MS = 60 * MINUTE_MS;
    private static final long PERIOD_MS = 10 * SECOND_MS;

    private final ThroughputWindow minute = new ThroughputWindow(PERIOD_MS, 6);
    private final ThroughputWindow hour = new ThroughputWindow(10 * MINUTE_MS, 6);
    private final ThroughputWindow day = new ThroughputWindow(HOUR_MS, 24);
    private final LongAdder messages = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private final LongAdder calls = new LongAdder();
    private long flushedMessages;
    private long flushedBytes;
    private long flushedCalls;
    private long periodStartMs;
    private long firstMs = -1;
    private volatile long periodEndMs;

    Meter() {}

    void add(long messageCount, long byteCount, long nowMs) {
        if (nowMs >= periodEndMs) {
            startPeriod(nowMs);
        }
        messages.add(messageCount);
        bytes.add(byteCount);
        calls.increment();
    }

    long messageCount() {
        return messages.sum();
    }

    long byteCount() {
        return bytes.sum();
    }

    long callCount() {
        return calls.sum();
    }

    synchronized Windows stats(long nowMs) {
        flush();
        return firstMs < 0
                ? Windows.NONE
                : new Windows(
                        minute.throughput(firstMs, nowMs),
                        hour.throughput(firstMs, nowMs),
                        day.throughput(firstMs, nowMs));
    }

    private synchronized void startPeriod(long nowMs) {
        if (nowMs >= periodEndMs) {
            flush();
            periodStartMs = nowMs;
            firstMs = firstMs < 0 ? nowMs : firstMs;
            periodEndMs = nowMs - nowMs % PERIOD_MS + PERIOD_MS;
        }
    }

    /**
     * Adds the counts since the last flush to the windows. The adders are never reset, so concurrent additions are not
     * lost.
     */
    private void flush() {
        long messagesNow = messages.sum();
        long bytesNow = bytes.sum();
        long callsNow = calls.sum();
        minute.add(messagesNow - flushedMessages, bytesNow - flushedBytes, callsNow - flushedCalls, periodStartMs);
        hour.add(messagesNow - flushedMessages, bytesNow - flushedBytes, callsNow - flushedCalls, periodStartMs);
        day.add(messagesNow - flushedMessages, bytesNow - flushedBytes, callsNow - flushedCalls, periodStartMs);
        flushedMessages = messagesNow;
        flushedBytes = bytesNow;
        flushedCalls = callsNow;
    }

    /** The traffic of the last minute, hour and 24 hours. */
    public record Windows(Throughput minute, Throughput hour, Throughput day) {
        public static final Windows NONE = new Windows(Throughput.NONE, Throughput.NONE, Throughput.NONE);
    }
}
