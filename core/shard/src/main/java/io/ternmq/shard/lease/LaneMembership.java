package io.ternmq.shard.lease;

/**
 * A consumer's membership in a canary lane. The membership keeps the lane alive while the consumer is in a long poll
 * or was recently active. Shard thread only.
 */
final class LaneMembership {
    private int waitingCount;
    private long untilMs;
    private boolean left;

    LaneMembership(long nowMs) {
        heartbeat(nowMs);
    }

    /** Records activity: a receive, acknowledgement or renewal. */
    void heartbeat(long nowMs) {
        untilMs = Math.max(untilMs, nowMs + Lanes.ALIVE_MS);
    }

    void beginWaiting() {
        waitingCount++;
    }

    void endWaiting() {
        waitingCount--;
    }

    void leave() {
        left = true;
    }

    boolean hasLeft() {
        return left;
    }

    /** Returns when the membership expires without further activity, in epoch milliseconds. */
    long untilMs(long nowMs) {
        return waitingCount > 0 ? nowMs + Lanes.ALIVE_MS : untilMs;
    }
}
