package io.ternmq.broker.core;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how long producers with pending transactions have been offline. Producers reconnect quickly after a broken
 * connection or a server restart, so a producer counts as gone only if it is still offline at the next transaction
 * check. Thread-safe.
 */
final class OfflineProducers {
    /**
     * Maximum number of tracked producers. Beyond it the oldest entry is evicted, and that producer counts as newly
     * offline.
     */
    static final int COUNT_MAX = 4_096;

    /** When the producer was first and last seen offline. */
    private record OfflinePeriod(long sinceMs, long untilMs) {}

    private final Map<String, OfflinePeriod> offline = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, OfflinePeriod> eldest) {
            return size() > COUNT_MAX;
        }
    };

    synchronized void markOnline(String clientId, String address) {
        if (!offline.isEmpty()) {
            offline.remove(key(clientId, address));
        }
    }

    /**
     * Records that the producer is offline, and returns whether it was also offline at the previous check.
     *
     * @param clientId empty if unknown
     * @param address the remote address of its last connection
     * @param intervalMs the time until the next check
     */
    synchronized boolean hasGone(String clientId, String address, long nowMs, long intervalMs) {
        String key = key(clientId, address);
        @Nullable OfflinePeriod known = offline.get(key);
        // If the last check is older than two intervals, the producer may have been online since then.
        boolean wasOffline = known != null && nowMs - known.untilMs <= 2 * intervalMs;
        long sinceMs = known != null && wasOffline ? known.sinceMs : nowMs;
        offline.put(key, new OfflinePeriod(sinceMs, nowMs));
        // Require half an interval offline: checks for two messages of one producer may come in quick succession.
        return wasOffline && nowMs - sinceMs >= intervalMs / 2;
    }

    private static String key(String clientId, String address) {
        return clientId.isEmpty() ? address : clientId;
    }
}
