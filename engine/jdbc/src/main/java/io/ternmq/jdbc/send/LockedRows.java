package io.ternmq.jdbc.send;

import io.ternmq.jdbc.sql.DueMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides when {@link DueMover} may skip locked rows. Older TernMQ releases briefly lock rows even when they do not
 * hold the mover's lock, and skipping such a row would reorder messages. A row is therefore skipped only if it stays
 * locked for a while. Not thread-safe.
 */
final class LockedRows {

    private static final long GRACE_MS = 100;
    private static final long FORGET_MS = 60_000;

    private final Map<Long, Long> lockedSinceMs = new HashMap<>();

    /**
     * Returns whether all locked messages have been locked long enough to be skipped. A message counts as locked if it
     * is not in {@code movable}.
     */
    boolean maySkip(List<DueMessage> messages, Set<Long> movable, long nowMs) {
        lockedSinceMs.values().removeIf(sinceMs -> nowMs - sinceMs > FORGET_MS);
        boolean maySkip = true;
        for (DueMessage each : messages) {
            if (!movable.contains(each.seq())) {
                maySkip &= nowMs - lockedSinceMs.computeIfAbsent(each.seq(), seq -> nowMs) >= GRACE_MS;
            }
        }
        return maySkip;
    }
}
