package io.ternmq.admin.common;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the groups that periodic checks have found unused for a timeout. It counts the checks and reads no clock, so a
 * restart, a pause or an outage, during which consumers could not have shown up, never makes a group look abandoned.
 * Not thread-safe.
 */
public final class IdleChecks {
    private final long periodMs;
    private Map<String, Long> idleMs = Map.of();

    /** @param periodMs the least time between two checks */
    public IdleChecks(long periodMs) {
        this.periodMs = periodMs;
    }

    /**
     * Counts a check, and returns the groups whose time is up.
     *
     * @param unused the groups that nobody has used since the previous check
     */
    public List<String> count(Collection<String> unused, long timeoutMs) {
        Map<String, Long> next = new HashMap<>();
        unused.forEach(group -> next.put(group, idleMs.getOrDefault(group, 0L) + periodMs));
        idleMs = next;
        return unused.stream()
                .filter(group -> next.getOrDefault(group, 0L) >= timeoutMs)
                .toList();
    }

    /** Call after a check that could not see every consumer. */
    public void restart() {
        idleMs = Map.of();
    }
}
