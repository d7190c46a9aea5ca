package io.ternmq.broker.lease;

import java.util.ArrayDeque;
import java.util.Deque;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A queue's in-flight messages by ordering key, in offset order. Only the first message of a key and its direct
 * successors may be delivered, so a failing message blocks only its own key. Shard thread only.
 */
final class KeyChains {
    private static final Deque<Lease> NONE = new ArrayDeque<>(0);

    private final Long2ObjectHashMap<Deque<Lease>> byKey = new Long2ObjectHashMap<>();

    /** Appends a message to its key's chain. */
    void add(Lease lease, long key) {
        lease.join(key);
        byKey.computeIfAbsent(key, k -> new ArrayDeque<>(2)).addLast(lease);
    }

    boolean isFirst(Lease lease) {
        return of(lease).peekFirst() == lease;
    }

    /** Returns the lease's chain. Do not modify it. */
    Deque<Lease> of(Lease lease) {
        return byKey.getOrDefault(lease.orderingKey(), NONE);
    }

    /** Removes a lease. Returns the chain's new head if the lease was the head, otherwise null. */
    @Nullable
    Lease remove(Lease lease) {
        Deque<Lease> chain = of(lease);
        boolean wasFirst = chain.peekFirst() == lease;
        chain.remove(lease);
        if (chain.isEmpty()) {
            byKey.remove(lease.orderingKey());
        }
        return wasFirst ? chain.peekFirst() : null;
    }
}
