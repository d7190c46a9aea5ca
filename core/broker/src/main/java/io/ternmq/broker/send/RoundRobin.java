package io.ternmq.broker.send;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Keeps one round-robin counter per name. If all names shared one counter, a client that alternates between two topics
 * would reach only half of the partitions of each topic. Thread-safe; takes no lock for a known name.
 */
public final class RoundRobin {
    /** The maximum number of counters. When it is exceeded, all counters are dropped. */
    static final int NAMES_MAX = 4_096;

    private final Map<String, AtomicInteger> counters = new ConcurrentHashMap<>();
    private volatile boolean hasOverflowed;

    /** Returns the named counter, whose value may be negative. */
    public AtomicInteger counter(String name) {
        AtomicInteger known = counters.get(name);
        if (known != null) {
            return known;
        }
        if (counters.size() >= NAMES_MAX) {
            hasOverflowed = true;
            counters.clear();
        }
        // Restarting at 0 after every overflow would favour the first partitions.
        int start = hasOverflowed ? ThreadLocalRandom.current().nextInt() : 0;
        return counters.computeIfAbsent(name, missing -> new AtomicInteger(start));
    }
}
