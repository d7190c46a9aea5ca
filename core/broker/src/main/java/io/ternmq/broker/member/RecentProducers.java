package io.ternmq.broker.member;

import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.message.HostAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The clients that have sent messages in the last minute. Only RocketMQ's producers join a group, so the list of
 * clients would not show the others. Thread-safe; a send takes no lock, except to renew its entry every few seconds.
 */
public final class RecentProducers {
    static final long TIMEOUT_MS = 60_000;

    /** Further producers are not listed until others have timed out, but can still send. */
    static final int COUNT_MAX = 1_024;

    private static final long RENEWAL_MS = 5_000;
    private static final int CLIENT_ID_CHARS_MAX = 255;

    /** The key has no port, because an HTTP client may open a connection for each send. */
    private final Map<Owner, Producer> producers = new ConcurrentHashMap<>();

    private volatile long sweptMs;

    /** @param clientId the client's IP address if it has no id */
    public record Producer(String clientId, HostAddress address, long sinceMs, long renewedMs) {
        private boolean isActive(long nowMs) {
            return nowMs - renewedMs < TIMEOUT_MS;
        }
    }

    public void onSent(String clientId, HostAddress address, long nowMs) {
        String id = clientId.length() <= CLIENT_ID_CHARS_MAX ? clientId : clientId.substring(0, CLIENT_ID_CHARS_MAX);
        var key = new Owner("", address.withoutPort(), id);
        Producer known = producers.get(key);
        if (known == null ? makeRoom(nowMs) : nowMs - known.renewedMs >= RENEWAL_MS) {
            long sinceMs = known != null && known.isActive(nowMs) ? known.sinceMs : nowMs;
            producers.put(key, new Producer(address.nameOf(id), address, sinceMs, nowMs));
        }
    }

    private boolean makeRoom(long nowMs) {
        if (producers.size() >= COUNT_MAX && nowMs - sweptMs >= RENEWAL_MS) {
            sweptMs = nowMs;
            producers.values().removeIf(producer -> !producer.isActive(nowMs));
        }
        return producers.size() < COUNT_MAX;
    }

    public List<Producer> all(long nowMs) {
        return producers.values().stream()
                .filter(producer -> producer.isActive(nowMs))
                .toList();
    }
}
