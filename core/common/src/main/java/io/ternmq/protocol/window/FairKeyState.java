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

    /** The messages that could be delivered if the key had no limits. */
    int readyCount;

    int leasedCount;
    long deliveredCount;
    boolean hasTimer;

    /** The time from which the rate allows the next delivery. */
    private double allowedMs = Double.NEGATIVE_INFINITY;

    /** The lists that wait until the key may deliver again. */
    final List<ReadyLists.ReadyList<?>> suspended = new ArrayList<>(0);

    FairKeyState(FairKeys keys, String name, KeyRule rule) {
        this.keys = keys;
        this.name = name;
        this.rule = rule;
        this.limit = PermitLimit.of(rule.concurrency(), rule.ratePerSecond());
    }

    boolean mayDeliver() {
        return !rule.paused()
                && (rule.concurrency() == 0 || leasedCount < rule.concurrency())
                && allowedMs <= keys.nowMs()
                && keys.hasPermit(this);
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
