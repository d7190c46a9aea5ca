package io.ternmq.log;

import java.util.HashSet;
import java.util.Set;

/** Tracks the corrupt ranges found in the log, so that each is counted and reported once. Thread-safe. */
final class CorruptionTracker {
    /**
     * The maximum number of corrupt ranges that are counted and reported. A limit is needed because a destroyed file
     * yields one range per message.
     */
    static final int RANGES_MAX = 10_000;

    private final LogListener listener;
    private final Set<Long> positions = new HashSet<>();

    CorruptionTracker(LogListener listener) {
        this.listener = listener;
    }

    void report(long position, long bytes, String reason) {
        boolean last;
        synchronized (this) {
            if (positions.size() == RANGES_MAX || !positions.add(position)) {
                return;
            }
            last = positions.size() == RANGES_MAX;
        }
        listener.onCorruption(position, bytes, last ? reason + "; further corrupt ranges are not reported" : reason);
    }

    synchronized void markRepaired(long position) {
        positions.remove(position);
    }

    synchronized long count() {
        return positions.size();
    }
}
