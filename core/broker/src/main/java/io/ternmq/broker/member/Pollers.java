package io.ternmq.broker.member;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * Tracks consumers that poll by lease without joining their group, such as HTTP clients and MQTT shared subscribers.
 * Views, metrics and alerts count them as members. They are kept apart from {@link Membership}'s groups because a
 * rebalance would assign them partitions that they never read by offset. Thread-safe.
 */
public final class Pollers {
    /** A poller remains a member for this long after its last request ended, in milliseconds. */
    public static final long TIMEOUT_MS = 60_000;

    /** The maximum number of listed pollers. The least recently seen one is evicted, but can still consume. */
    static final int COUNT_MAX = 4_096;

    private static final int CLIENT_ID_CHARS_MAX = 255;

    private final NanoClock clock;

    /** Ordered by last request. */
    private final Map<Key, Presence> present = new LinkedHashMap<>();

    private final Map<String, Map<String, Presence>> byGroup = new LinkedHashMap<>();

    /**
     * A polling consumer.
     *
     * @param clientId identifies it within the group
     * @param address its remote address
     * @param protocol such as {@code http} or {@code mqtt}
     * @param topics its subscriptions, or else the topic of its last request; empty if not known
     * @param isByOffset true for an embedded broadcast consumer, and false for a consumer by lease
     * @param settings what an embedded consumer has chosen; empty for the others
     */
    public record Poller(
            String group,
            String clientId,
            String address,
            String protocol,
            Set<String> topics,
            boolean isByOffset,
            Map<String, String> settings) {
        public Poller(String group, String clientId, String address, String protocol) {
            this(group, clientId, address, protocol, Set.of(), false, Map.of());
        }

        public boolean mayConsume(String topic) {
            return topics.isEmpty() || topics.contains(topic);
        }

        /** Truncates the client id, which bounds the memory of an entry. */
        public Poller {
            clientId = truncated(clientId);
        }
    }

    /**
     * A poller that currently counts as a member.
     *
     * @param presentMs the time since its first request
     */
    public record Active(Poller poller, long presentMs) {}

    private record Key(String group, String clientId) {}

    private record Presence(Poller poller, long sinceMs, long untilMs) {}

    /** @param clock monotonic time */
    public Pollers(NanoClock clock) {
        this.clock = clock;
    }

    /**
     * Records an authorized request of a consumer.
     *
     * @param waitMs how long the request may wait for messages, in milliseconds
     */
    public synchronized void seen(Poller poller, long waitMs) {
        long nowMs = nowMs();
        long untilMs = nowMs + waitMs + TIMEOUT_MS;
        Key key = new Key(poller.group, poller.clientId);
        Presence before = present.remove(key);
        Presence now = before == null || before.untilMs <= nowMs
                ? new Presence(poller, nowMs, untilMs)
                : new Presence(poller, before.sinceMs, Math.max(before.untilMs, untilMs));
        present.put(key, now);
        byGroup.computeIfAbsent(poller.group, group -> new LinkedHashMap<>()).put(poller.clientId, now);
        if (present.size() > COUNT_MAX) {
            Key eldest = present.keySet().iterator().next();
            remove(eldest.group, eldest.clientId);
        }
    }

    /** Removes a consumer that is known to have left; does nothing for an unknown one. */
    public synchronized void remove(String group, String clientId) {
        Key key = new Key(group, truncated(clientId));
        if (present.remove(key) != null) {
            byGroup.computeIfPresent(group, (name, members) -> {
                members.remove(key.clientId);
                return members.isEmpty() ? null : members;
            });
        }
    }

    public synchronized List<Active> of(String group) {
        return active(byGroup.getOrDefault(group, Map.of()).values());
    }

    public synchronized List<Active> all() {
        return active(present.values());
    }

    private List<Active> active(Iterable<Presence> candidates) {
        long nowMs = nowMs();
        List<Active> active = new ArrayList<>();
        for (Presence presence : candidates) {
            if (presence.untilMs > nowMs) {
                active.add(new Active(presence.poller, nowMs - presence.sinceMs));
            }
        }
        return active;
    }

    private static String truncated(String clientId) {
        return clientId.length() <= CLIENT_ID_CHARS_MAX ? clientId : clientId.substring(0, CLIENT_ID_CHARS_MAX);
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }
}
