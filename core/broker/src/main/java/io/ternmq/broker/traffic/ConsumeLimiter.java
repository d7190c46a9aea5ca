package io.ternmq.broker.traffic;

import io.ternmq.protocol.limit.Throttle;

/**
 * The rate limits that apply to one consumer.
 *
 * @param group the limit of the whole group
 * @param client the limit of the member's connection
 */
public record ConsumeLimiter(Throttle group, Throttle client) {
    /** The maximum throttling delay of a request that does not long poll. */
    public static final long DELAY_MS_MAX = 5_000;

    public static final ConsumeLimiter UNLIMITED = new ConsumeLimiter(Throttle.UNLIMITED, Throttle.UNLIMITED);

    public boolean isUnlimited() {
        return group == Throttle.UNLIMITED && client == Throttle.UNLIMITED;
    }

    /** Returns the delay before the next attempt; 0 if the request may proceed. */
    public long delayMs(long nowMs) {
        long clientMs = client.delayMs(nowMs);
        return clientMs > 0 ? clientMs : group.delayMs(nowMs);
    }

    /** Returns the number of messages allowed now, at least 1. */
    public int messagesMax(int wanted, long nowMs) {
        return (int) Math.max(1, Math.min(wanted, Math.min(group.messages(nowMs), client.messages(nowMs))));
    }

    /** Returns the number of bytes allowed now, at least 1. */
    public int bytesMax(int wanted, long nowMs) {
        return (int) Math.max(1, Math.min(wanted, Math.min(group.bytes(nowMs), client.bytes(nowMs))));
    }

    public void charge(long messages, long bytes, long nowMs) {
        group.charge(messages, bytes, nowMs);
        client.charge(messages, bytes, nowMs);
    }
}
