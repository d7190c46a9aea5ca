package io.ternmq.shard;

import java.util.concurrent.TimeUnit;

/**
 * Reports when shard time is far ahead of the wall clock: when the skew appears, hourly while it lasts, and when it
 * ends. Shard thread only.
 */
final class ClockSkewMonitor {
    /** The largest lead of shard time over the wall clock that is not reported. */
    static final long AHEAD_MS_MAX = 5_000;

    static final long REPORT_INTERVAL_MS = TimeUnit.HOURS.toMillis(1);
    private static final long INTERVAL_MS = 1_000;

    private final ShardClock clock;
    private final ShardListener listener;
    private boolean reported;
    private long nextReportMs;
    private long nextMs;

    ClockSkewMonitor(ShardClock clock, ShardListener listener) {
        this.clock = clock;
        this.listener = listener;
    }

    /** Called in every iteration; checks the clock once per second. */
    void check(long nowMs) {
        if (nowMs < nextMs) {
            return;
        }
        nextMs = nowMs + INTERVAL_MS;
        long aheadMs = clock.aheadMs();
        if (aheadMs > AHEAD_MS_MAX) {
            if (!reported || nowMs >= nextReportMs) {
                reported = true;
                nextReportMs = nowMs + REPORT_INTERVAL_MS;
                listener.timeAhead(aheadMs);
            }
        } else if (reported) {
            reported = false;
            listener.timeAhead(0);
        }
    }
}
