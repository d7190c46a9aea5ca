package io.ternmq.shard.lease;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue's deliverable in-flight messages, in one FIFO list per audience (the set of consumers that may receive a
 * message). A lease that is no longer ready is removed lazily. Shard thread only.
 */
final class ReadyMessages {
    private final List<ReadyList> lists = new ArrayList<>(1);

    private record ReadyList(Audience audience, Deque<MessageLease> leases) {
        /** Returns the first lease that is still ready, or null. */
        @Nullable
        MessageLease first() {
            MessageLease messageLease = leases.peekFirst();
            while (messageLease != null && !isReady(messageLease)) {
                removeFirst();
                messageLease = leases.peekFirst();
            }
            return messageLease;
        }

        void removeFirst() {
            leases.removeFirst().inReadyList(false);
        }
    }

    /** Appends a lease to the list for the consumers that may receive it, unless it is already listed. */
    void add(MessageLease messageLease) {
        if (!messageLease.isInReadyList()) {
            messageLease.inReadyList(true);
            listOf(messageLease.audience()).leases.addLast(messageLease);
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

    /** Returns whether a message is ready for the consumers that the predicate accepts. */
    boolean hasReady(Predicate<Audience> audience) {
        return next(audience) != null;
    }

    /**
     * Removes the messages that are ready for the consumers that {@code audience} accepts, lowest offset first.
     *
     * @param wanted accepts a message; false stops the iteration and leaves that message in place
     */
    void removeWhile(Predicate<Audience> audience, Predicate<MessageLease> wanted) {
        for (ReadyList list = next(audience); list != null; list = next(audience)) {
            MessageLease messageLease = list.leases.getFirst();
            if (!wanted.test(messageLease)) {
                return;
            }
            if (messageLease == list.leases.peekFirst()) {
                list.removeFirst();
            }
        }
    }

    /** Removes and returns the next message that is ready for the consumers that the predicate accepts, or null. */
    @Nullable
    MessageLease poll(Predicate<Audience> audience) {
        ReadyList list = next(audience);
        if (list == null) {
            return null;
        }
        MessageLease messageLease = list.leases.getFirst();
        list.removeFirst();
        return messageLease;
    }

    /** Returns the matching list whose first ready message has the lowest offset. */
    private @Nullable ReadyList next(Predicate<Audience> audience) {
        ReadyList next = null;
        long lowest = Long.MAX_VALUE;
        for (ReadyList list : lists) {
            MessageLease first = list.leases.isEmpty() || !audience.test(list.audience) ? null : list.first();
            if (first != null && first.offset() < lowest) {
                next = list;
                lowest = first.offset();
            }
        }
        return next;
    }

    /** Returns each topic that has messages reserved for its consumers. */
    List<String> reservingTopics() {
        return lists.stream()
                .map(list -> list.audience.topic())
                .filter(topic -> topic != null)
                .distinct()
                .toList();
    }

    /** Removes stale leases and empty lists. */
    void purge() {
        lists.forEach(list -> purge(list.leases));
        lists.removeIf(list -> list.leases.isEmpty());
    }

    private static void purge(Deque<MessageLease> leases) {
        leases.removeIf(messageLease -> {
            boolean isStale = !isReady(messageLease);
            if (isStale) {
                messageLease.inReadyList(false);
            }
            return isStale;
        });
    }

    private static boolean isReady(MessageLease messageLease) {
        return messageLease.state() == MessageLease.State.READY;
    }

    void clear() {
        lists.clear();
    }
}
