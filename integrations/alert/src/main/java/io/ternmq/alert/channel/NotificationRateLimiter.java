package io.ternmq.alert.channel;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the notification rate per address, however many channels share it. DingTalk blocks a bot for ten minutes
 * after more than 20 messages in a minute. Thread-safe.
 */
final class NotificationRateLimiter {
    static final int PER_MINUTE_MAX = 15;

    private static final long MINUTE_MS = 60_000;

    private final Map<String, Deque<Long>> sent = new HashMap<>();

    /** Returns whether another message may be sent to the address now, and counts it if so. */
    synchronized boolean tryAcquire(String address, long nowMs) {
        sent.values().removeIf(times -> {
            times.removeIf(timeMs -> timeMs <= nowMs - MINUTE_MS || timeMs > nowMs);
            return times.isEmpty();
        });
        Deque<Long> times = sent.computeIfAbsent(address, unknown -> new ArrayDeque<>());
        if (times.size() >= PER_MINUTE_MAX) {
            return false;
        }
        times.addLast(nowMs);
        return true;
    }
}
