package io.ternmq.shard.lease;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Briefly caches the messages delivered per receive attempt id. A client that lost the response retries with the same
 * id and gets the same messages, which would otherwise stay invisible until their deadline. Shard thread only.
 */
final class ReceiveAttemptCache {
    /** The maximum number of cached leases across all attempts; the oldest attempts are evicted first. */
    static final int LEASES_MAX = 16_384;
    /** How long an attempt stays cached, which is longer than clients wait for a response. */
    static final long TTL_MS = 60_000;

    /** Oldest first. */
    private final Map<Attempt, Delivered> byAttempt = new LinkedHashMap<>();

    private int leaseCount;

    /** Identifies a receive attempt. The id is unique only within a group and topic. */
    record Attempt(String group, String topic, String id) {}

    private record Delivered(List<MessageLease> leases, long popTimeMs, long atMs) {}

    /** @param leases the delivered messages, all with the given pop time */
    void put(Attempt attempt, List<MessageLease> leases, long popTimeMs, long nowMs) {
        var _ = remove(attempt);
        byAttempt.put(attempt, new Delivered(List.copyOf(leases), popTimeMs, nowMs));
        leaseCount += leases.size();
        evict(nowMs);
    }

    /**
     * Releases the leases of a receive attempt that have not changed since delivery. That delivery does not count
     * towards the retry limit. Returns the released leases.
     */
    List<MessageLease> release(Attempt attempt, long nowMs) {
        Delivered delivered = remove(attempt);
        if (delivered == null || isExpired(delivered, nowMs)) {
            return List.of();
        }
        List<MessageLease> released = new ArrayList<>();
        for (MessageLease messageLease : delivered.leases()) {
            if (messageLease.state() == MessageLease.State.HELD && messageLease.popTimeMs() == delivered.popTimeMs()) {
                messageLease.queue().revertAndRelease(messageLease);
                released.add(messageLease);
            }
        }
        return Collections.unmodifiableList(released);
    }

    /** Evicts expired and excess entries. */
    void evict(long nowMs) {
        Iterator<Delivered> oldestFirst = byAttempt.values().iterator();
        while (oldestFirst.hasNext()) {
            Delivered oldest = oldestFirst.next();
            if (leaseCount <= LEASES_MAX && !isExpired(oldest, nowMs)) {
                return;
            }
            oldestFirst.remove();
            leaseCount -= oldest.leases().size();
        }
    }

    int leaseCount() {
        return leaseCount;
    }

    private @Nullable Delivered remove(Attempt attempt) {
        Delivered known = byAttempt.remove(attempt);
        if (known != null) {
            leaseCount -= known.leases().size();
        }
        return known;
    }

    private static boolean isExpired(Delivered delivered, long nowMs) {
        return nowMs - delivered.atMs() > TTL_MS;
    }
}
