package io.ternmq.protocol.window;

import io.ternmq.admin.common.KeyRule;
import io.ternmq.protocol.permit.PermitLimit;
import java.util.ArrayList;
import java.util.List;

/** The state of one fair key across the windows that share its {@link FairKeys}. */
final class FairKeyState {

    /** A key may catch up on this much of its rate at once, because timers fire late and consumers take batches. */
    static final long BURST_MS = 100;

    private static final double SECOND_MS = 1_000;

    final FairKeys keys;
    final String name;
    KeyRule rule;
    PermitLimit limit;

    /** The key with the lowest turn is served next. */
    long turn;

    int messageCount;

    /** The windows that have parked a backlog of it. */
    int parkedCount;

    /** The backlogs that wait for a permit outside their windows. */
    int stalledCount;

    /** When it last delivered, or else when it became known. */
    private long deliveredMs;

    /** The messages that could be delivered if the key had no limits. */
    int readyCount;

    int leasedCount;
    long deliveredCount;
    boolean hasTimer;

    /** The time from which the rate allows the next delivery. */
    private double allowedMs = Double.NEGATIVE_INFINITY;

    /** The lists that wait until the key may deliver again. */
    final List<ReadyLists.ReadyList<?>> suspended = new ArrayList<>(0);

    /** The parked backlogs that wait for the same. */
    final List<FairReadAhead.Backlog> resting = new ArrayList<>(0);

    FairKeyState(FairKeys keys, String name, KeyRule rule) {
        this.keys = keys;
        this.name = name;
        this.deliveredMs = keys.nowMs();
        this.rule = rule;
        this.limit = PermitLimit.of(rule.concurrency(), rule.ratePerSecond());
    }

    boolean mayDeliver() {
        return isDue() && keys.hasPermit(this);
    }

    /** Like {@link #mayDeliver}, whatever other shards or processes have delivered. */
    boolean isDue() {
        return !rule.paused()
                && (rule.concurrency() == 0 || leasedCount < rule.concurrency())
                && allowedMs <= keys.nowMs();
    }

    boolean isIdle() {
        return messageCount == 0 && parkedCount == 0;
    }

    /** Returns how many deliveries its pause and its rate allow within {@link ParkedKeys#STALL_MS}. */
    int usableCount() {
        if (rule.paused()) {
            return 0;
        }
        if (rule.ratePerSecond() <= 0) {
            return Integer.MAX_VALUE;
        }
        double spanMs = ParkedKeys.STALL_MS - Math.max(0, allowedMs - keys.nowMs());
        return spanMs < 0 ? 0 : 1 + (int) (spanMs / intervalMs());
    }

    /** Returns whether it has long lacked a permit. If it may still get one in time, the consumers are woken by then. */
    boolean isStalled() {
        if (mayDeliver() || allowedMs > keys.nowMs()) {
            return false;
        }
        long stalledMs = deliveredMs + ParkedKeys.STALL_MS;
        if (stalledMs > keys.nowMs()) {
            keys.wakeConsumersAt(stalledMs);
        }
        return stalledMs <= keys.nowMs();
    }

    long allowedMs() {
        return (long) Math.ceil(allowedMs);
    }

    void setRule(KeyRule newRule) {
        rule = newRule;
        limit = PermitLimit.of(rule.concurrency(), rule.ratePerSecond());
        allowedMs =
                rule.ratePerSecond() > 0 ? Math.min(allowedMs, keys.nowMs() + intervalMs()) : Double.NEGATIVE_INFINITY;
    }

    void onDelivered() {
        deliveredCount++;
        deliveredMs = keys.nowMs();
        if (rule.ratePerSecond() > 0) {
            allowedMs = Math.max(allowedMs, (double) (keys.nowMs() - BURST_MS)) + intervalMs();
        }
    }

    /** Takes back what the last delivery has used of the rate. */
    void refund() {
        if (rule.ratePerSecond() > 0) {
            allowedMs -= intervalMs();
            keys.onRefunded(this);
        }
    }

    private double intervalMs() {
        return SECOND_MS / rule.ratePerSecond();
    }
}
