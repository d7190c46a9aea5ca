package io.ternmq.broker.traffic;

import java.util.concurrent.atomic.LongAdder;

/**
 * Measures one traffic stream over the last minute, hour and day. Thread-safe.
 *
 * <p>Counts accumulate lock-free for up to {@link #GATHER_MS} and are then flushed to the windows, so counting is very
 * cheap; only the thread that starts a new period takes the lock. A concurrent count falls into either period, and is
 * never lost.
 */
public final class Meter {
    private static final long SECOND_MS = 1_000;
    private static final long MINUTE_MS = 60 * SECOND_MS;
    private static final long HOUR_MS = 60 * MINUTE_MS;
    private static final long GATHER_MS = 10 * SECOND_MS;

    private final FlowWindow minute = new FlowWindow(GATHER_MS, 6);
    private final FlowWindow hour = new FlowWindow(10 * MINUTE_MS, 6);
    private final FlowWindow day = new FlowWindow(HOUR_MS, 24);
    private final LongAdder messages = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private final LongAdder calls = new LongAdder();
    private long spreadMessages;
    private long spreadBytes;
    private long spreadCalls;
    private long gatheredMs;
    private long firstMs = -1;
    private volatile long gatherUntilMs;

    Meter() {}

    void add(long messageCount, long byteCount, long nowMs) {
        if (nowMs >= gatherUntilMs) {
            gatherAnew(nowMs);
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

    synchronized Figures figures(long nowMs) {
        spread();
        return firstMs < 0
                ? Figures.NONE
                : new Figures(minute.flow(firstMs, nowMs), hour.flow(firstMs, nowMs), day.flow(firstMs, nowMs));
    }

    private synchronized void gatherAnew(long nowMs) {
        if (nowMs >= gatherUntilMs) {
            spread();
            gatheredMs = nowMs;
            firstMs = firstMs < 0 ? nowMs : firstMs;
            gatherUntilMs = nowMs - nowMs % GATHER_MS + GATHER_MS;
        }
    }

    /** Flushes the deltas. The adders are never reset, so concurrent additions are not lost. */
    private void spread() {
        long messagesNow = messages.sum();
        long bytesNow = bytes.sum();
        long callsNow = calls.sum();
        minute.add(messagesNow - spreadMessages, bytesNow - spreadBytes, callsNow - spreadCalls, gatheredMs);
        hour.add(messagesNow - spreadMessages, bytesNow - spreadBytes, callsNow - spreadCalls, gatheredMs);
        day.add(messagesNow - spreadMessages, bytesNow - spreadBytes, callsNow - spreadCalls, gatheredMs);
        spreadMessages = messagesNow;
        spreadBytes = bytesNow;
        spreadCalls = callsNow;
    }

    /** The traffic of the last minute, hour and 24 hours. */
    public record Figures(Flow minute, Flow hour, Flow day) {
        public static final Figures NONE = new Figures(Flow.NONE, Flow.NONE, Flow.NONE);
    }
}
