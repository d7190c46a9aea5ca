package io.ternmq.broker.lease;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue's deliverable in-flight messages, in one FIFO list per audience. A lease that is no longer ready is removed
 * lazily. Shard thread only.
 */
final class ReadyMessages {
    private final List<ReadyList> lists = new ArrayList<>(1);

    private record ReadyList(Audience audience, Deque<Lease> leases) {
        /** Returns the first lease that is still ready, or null. */
        @Nullable
        Lease first() {
            Lease lease = leases.peekFirst();
            while (lease != null && !isReady(lease)) {
                removeFirst();
                lease = leases.peekFirst();
            }
            return lease;
        }

        void removeFirst() {
            leases.removeFirst().inReadyList(false);
        }
    }

    /** Appends a lease to its audience's list, unless it is already listed. */
    void add(Lease lease) {
        if (!lease.isInReadyList()) {
            lease.inReadyList(true);
            listOf(lease.audience()).leases.addLast(lease);
        }
    }

    private ReadyList listOf(Audience audience) {
        for (ReadyList list : lists) {
            if (list.audience.equals(audience)) {
                return list;
            }
        }
        ReadyList list = new ReadyList(audience, new ArrayDeque<>());
        lists.add(list);
        return list;
    }

    int audienceCount() {
        return lists.size();
    }

    /** Returns whether a message is ready for a matching audience. */
    boolean hasSome(Predicate<Audience> audience) {
        return next(audience) != null;
    }

    /**
     * Removes messages of matching audiences, lowest offset first.
     *
     * @param wanted accepts a message; false stops the iteration and leaves that message in place
     */
    void take(Predicate<Audience> audience, Predicate<Lease> wanted) {
        for (ReadyList list = next(audience); list != null; list = next(audience)) {
            Lease lease = list.leases.getFirst();
            if (!wanted.test(lease)) {
                return;
            }
            if (lease == list.leases.peekFirst()) {
                list.removeFirst();
            }
        }
    }

    /** Removes and returns the next message of a matching audience, or null. */
    @Nullable
    Lease poll(Predicate<Audience> audience) {
        ReadyList list = next(audience);
        if (list == null) {
            return null;
        }
        Lease lease = list.leases.getFirst();
        list.removeFirst();
        return lease;
    }

    /** Returns the matching list whose first ready message has the lowest offset. */
    private @Nullable ReadyList next(Predicate<Audience> audience) {
        ReadyList next = null;
        long lowest = Long.MAX_VALUE;
        for (ReadyList list : lists) {
            Lease first = list.leases.isEmpty() || !audience.test(list.audience) ? null : list.first();
            if (first != null && first.offset() < lowest) {
                next = list;
                lowest = first.offset();
            }
        }
        return next;
    }

    /** Returns the topics for whose consumers messages are reserved. */
    List<String> reservingTopics() {
        return lists.stream()
                .map(list -> list.audience.topic())
                .filter(topic -> topic != null)
                .distinct()
                .toList();
    }

    /** Removes stale leases and empty lists. */
    void tidy() {
        lists.forEach(list -> tidy(list.leases));
        lists.removeIf(list -> list.leases.isEmpty());
    }

    private static void tidy(Deque<Lease> leases) {
        leases.removeIf(lease -> {
            boolean isOld = !isReady(lease);
            if (isOld) {
                lease.inReadyList(false);
            }
            return isOld;
        });
    }

    private static boolean isReady(Lease lease) {
        return lease.state() == Lease.State.READY;
    }

    void clear() {
        lists.clear();
    }
}
