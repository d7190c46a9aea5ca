package io.ternmq.protocol.window;

import io.ternmq.protocol.window.WindowEntry.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of a group's unacknowledged messages in one partition may be delivered next. The engine reads the log,
 * keeps the leases and their deadlines, and reports each message's {@link Status}.
 *
 * <p>In an ordered window, the messages of an ordering key form a chain, of which only the first may be delivered,
 * together with its direct successors. Not thread-safe.
 */
public final class DeliveryWindow<M extends WindowEntry<M>> {

    private final ReadyLists<M> ready = new ReadyLists<>();
    private final Map<Long, Deque<M>> chains = new HashMap<>();
    private final ParkedKeys parked = new ParkedKeys();
    private boolean isOrdered;

    public boolean isOrdered() {
        return isOrdered;
    }

    /** Returns whether the rules have changed. If so, the caller must remove all messages, and add them again. */
    public boolean setRules(boolean ordered) {
        boolean wasOrdered = isOrdered;
        isOrdered = ordered || !parked.isEmpty();
        return isOrdered != wasOrdered;
    }

    public ParkedKeys parked() {
        return parked;
    }

    /** Adds a hidden message, which must be later than the others of its key. */
    public void add(M message, long orderingKey) {
        message.orderingKey = orderingKey;
        if (isOrdered) {
            message.chain = chains.computeIfAbsent(orderingKey, key -> new ArrayDeque<>(2));
            message.chain.addLast(message);
        }
    }

    public void update(M message, Status status) {
        message.status = status;
        boolean isReady = status == Status.WAITING && message.isFirstOfKey();
        if (isReady && message.list == null) {
            ready.add(message);
        } else if (!isReady && message.list != null) {
            ready.remove(message);
        }
    }

    /** Removes a message. If it was the first of its ordering key, returns the next one of that key. */
    public @Nullable M remove(M message) {
        update(message, Status.HIDDEN);
        Deque<M> chain = message.chain;
        if (chain == null) {
            return null;
        }
        boolean wasFirst = message.isFirstOfKey();
        boolean unused = chain.peekLast() == message ? chain.removeLastOccurrence(message) : chain.remove(message);
        message.chain = null;
        M next = chain.peekFirst();
        if (next == null) {
            chains.remove(message.orderingKey);
        } else if (wasFirst) {
            update(next, next.status);
        }
        return wasFirst ? next : null;
    }

    /**
     * Returns the message to deliver next, or null. It remains the next one until its status changes.
     *
     * @param isWanted tests a message's {@linkplain WindowEntry#audience audience}
     */
    public @Nullable M next(Predicate<M> isWanted) {
        return ready.next(isWanted);
    }

    /** Returns the first message of a key, and the successors that may be delivered with it. */
    public List<M> run(M first, int countMax) {
        if (first.chain == null) {
            return List.of(first);
        }
        List<M> run = new ArrayList<>(Math.min(countMax, first.chain.size()));
        for (Iterator<M> rest = first.chain.iterator(); rest.hasNext() && run.size() < countMax; ) {
            run.add(rest.next());
        }
        return run;
    }

    public int audienceCount() {
        return ready.audienceCount();
    }

    /** Returns the messages that have the same ordering key as the given one, which may be of another window. */
    public Collection<M> chainOf(M message) {
        return chain(message.orderingKey);
    }

    private Collection<M> chain(long key) {
        Deque<M> chain = chains.get(key);
        return chain == null ? List.of() : chain;
    }

    /** Returns the first message of each ordering key. */
    public List<M> firsts() {
        return chains.values().stream().map(Deque::element).toList();
    }

    /** Parks the ordering keys with many undelivered messages, and returns those messages for the caller to remove. */
    public List<M> parkTails() {
        List<M> evicted = new ArrayList<>();
        chains.forEach((key, chain) -> {
            List<M> tail = new ArrayList<>();
            for (Iterator<M> rest = chain.descendingIterator(); tail.size() < chain.size() - ParkedKeys.KEPT_COUNT; ) {
                M last = rest.next();
                if (!last.isUndelivered()) {
                    break;
                }
                tail.add(last);
            }
            if (!tail.isEmpty()
                    && parked.park(new ParkedKey(
                            key, tail.get(tail.size() - 1).offset(), tail.get(0).offset() + 1, tail.size()))) {
                evicted.addAll(tail);
            }
        });
        return evicted;
    }

    /** Returns the offset from which a parked key needs its next messages, or {@link ParkedKeys#NONE}. */
    public long refillOffset() {
        return parked.firstOffset(key -> !chains.containsKey(key));
    }

    /**
     * Starts a scan for parked messages. A key without messages in the window gets one even if the window is full,
     * because the messages that fill it may be waiting for that key.
     */
    public ParkedKeys.Scan refill(long fromOffset, int freeCount) {
        int share = parked.share(freeCount);
        return parked.scan(fromOffset, key -> chain(key).size() < share);
    }
}
