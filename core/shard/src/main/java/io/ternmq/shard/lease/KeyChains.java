package io.ternmq.shard.lease;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Groups a queue's in-flight messages into one chain per ordering key, each in offset order. Only the first message of
 * a chain, and the messages directly following it, may be delivered. A failing message therefore blocks only its own
 * key. Shard thread only.
 */
final class KeyChains {
    private static final int FAILURES_MAX = 16;

    /** The latest reported failures by offset, oldest first, to show with the blocked keys. */
    private final Map<Long, String> failures = new LinkedHashMap<>();

    private static final Deque<MessageLease> NONE = new ArrayDeque<>(0);

    private final Long2ObjectHashMap<Deque<MessageLease>> byKey = new Long2ObjectHashMap<>();

    void add(MessageLease messageLease, long key) {
        messageLease.setOrderingKey(key);
        byKey.computeIfAbsent(key, k -> new ArrayDeque<>(2)).addLast(messageLease);
    }

    boolean isFirst(MessageLease messageLease) {
        return of(messageLease).peekFirst() == messageLease;
    }

    /** Returns the lease's chain. Do not modify it. */
    Deque<MessageLease> of(MessageLease messageLease) {
        return byKey.getOrDefault(messageLease.orderingKey(), NONE);
    }

    int count(long key) {
        return byKey.getOrDefault(key, NONE).size();
    }

    /** Returns the first message of each key. */
    List<MessageLease> firsts() {
        return byKey.values().stream().map(Deque::element).toList();
    }

    /** Returns the undelivered messages at the end of the lease's chain, newest first, sparing its first ones. */
    List<MessageLease> undeliveredTail(MessageLease messageLease, int sparedCount) {
        Deque<MessageLease> chain = of(messageLease);
        List<MessageLease> tail = new ArrayList<>();
        for (Iterator<MessageLease> rest = chain.descendingIterator(); tail.size() < chain.size() - sparedCount; ) {
            MessageLease last = rest.next();
            if (!last.isVisible() || last.attempts() > 0) {
                break;
            }
            tail.add(last);
        }
        return tail;
    }

    /** Collects the keys that have a message before the offset. */
    void addKeysBefore(long offset, Set<Long> keys) {
        for (Deque<MessageLease> chain : byKey.values()) {
            if (chain.element().offset() < offset) {
                keys.add(chain.element().orderingKey());
            }
        }
    }

    /** Returns a copy of the first messages of the lease's chain. */
    List<MessageLease> head(MessageLease messageLease, int countMax) {
        Deque<MessageLease> chain = of(messageLease);
        List<MessageLease> head = new ArrayList<>(Math.min(countMax, chain.size()));
        for (Iterator<MessageLease> rest = chain.iterator(); rest.hasNext() && head.size() < countMax; ) {
            head.add(rest.next());
        }
        return head;
    }

    /** Removes a lease. Returns the chain's new head if the lease was the head, otherwise null. */
    @Nullable
    MessageLease remove(MessageLease messageLease) {
        Deque<MessageLease> chain = of(messageLease);
        boolean wasFirst = chain.peekFirst() == messageLease;
        if (chain.peekLast() == messageLease) {
            chain.removeLast();
        } else {
            chain.remove(messageLease);
        }
        if (chain.isEmpty()) {
            byKey.remove(messageLease.orderingKey());
        }
        return wasFirst ? chain.peekFirst() : null;
    }

    void noteFailure(MessageLease lease, String failure) {
        failures.remove(lease.offset());
        failures.put(lease.offset(), failure);
        if (failures.size() > FAILURES_MAX) {
            failures.remove(failures.keySet().iterator().next());
        }
    }

    @Nullable
    String failureOf(MessageLease lease) {
        return failures.get(lease.offset());
    }
}
