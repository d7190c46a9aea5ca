package io.ternmq.shard.catalog;

import java.util.LinkedHashMap;
import java.util.Map;

/** The most recently deleted names, with the log positions of their deletions. Thread-safe. */
public final class Deletions {
    private static final int COUNT_MAX = 10_000;

    private final Map<String, Long> positions = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
            return size() > COUNT_MAX;
        }
    };

    synchronized void add(String name, long position) {
        positions.remove(name); // reinsert as the newest entry
        positions.put(name, position);
    }

    /** Returns the position of the name's latest deletion, or -1 if none is remembered. */
    public synchronized long positionOf(String name) {
        return positions.getOrDefault(name, -1L);
    }

    /** Returns the names deleted after the given log position, with the positions of their deletions. */
    public synchronized Map<String, Long> after(long position) {
        Map<String, Long> newer = new LinkedHashMap<>();
        positions.forEach((name, deletedAt) -> {
            if (deletedAt > position) {
                newer.put(name, deletedAt);
            }
        });
        return newer;
    }
}
