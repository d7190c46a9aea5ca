package io.ternmq.broker.core;

import io.ternmq.shard.record.HalfMessage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The transaction checks that were due but have not reached a producer. Thread-safe. */
final class MissedChecks {

    /** Beyond this count, the oldest check is forgotten, and its message waits for the next regular check. */
    static final int COUNT_MAX = 4_096;

    private final Map<Long, HalfMessage> byId = new LinkedHashMap<>();

    synchronized void add(HalfMessage half) {
        byId.put(half.id(), half);
        if (byId.size() > COUNT_MAX) {
            byId.remove(byId.keySet().iterator().next());
        }
    }

    synchronized void remove(HalfMessage half) {
        byId.remove(half.id());
    }

    /** Removes and returns a group's checks, except those that the next regular check has superseded. */
    synchronized List<HalfMessage> take(String group, long nowMs) {
        byId.values().removeIf(half -> half.nextCheckMs() <= nowMs);
        List<HalfMessage> ofGroup = byId.values().stream()
                .filter(half -> half.producerGroup().equals(group))
                .toList();
        ofGroup.forEach(this::remove);
        return ofGroup;
    }
}
