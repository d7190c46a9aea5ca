package io.ternmq.broker.member;

import java.util.HashMap;
import java.util.Map;

/** The groups of one connection, with the memory used for each. Guarded by the lock of Membership. */
final class ConnectionGroups {
    private final Map<String, Integer> consumers = new HashMap<>(2);
    private final Map<String, Integer> producers = new HashMap<>(2);
    private final long sinceMs;
    private long heldBytes;

    /** @param sinceMs when the client joined its first group, in monotonic time */
    ConnectionGroups(long sinceMs) {
        this.sinceMs = sinceMs;
    }

    long sinceMs() {
        return sinceMs;
    }

    Map<String, Integer> consumers() {
        return consumers;
    }

    Map<String, Integer> producers() {
        return producers;
    }

    int count() {
        return consumers.size() + producers.size();
    }

    long heldBytes() {
        return heldBytes;
    }

    /**
     * Records a membership and its memory use.
     *
     * @param groups {@link #consumers} or {@link #producers}
     */
    void put(Map<String, Integer> groups, String group, int bytes) {
        Integer before = groups.put(group, bytes);
        heldBytes += bytes - (before == null ? 0 : before);
    }

    void remove(Map<String, Integer> groups, String group) {
        Integer before = groups.remove(group);
        heldBytes -= before == null ? 0 : before;
    }
}
