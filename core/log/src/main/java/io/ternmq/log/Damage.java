package io.ternmq.log;

import java.util.HashSet;
import java.util.Set;

/** Tracks the corrupt ranges found in the log, so that each is counted and reported once. Thread-safe. */
final class Damage {
    /**
     * A destroyed file yields one corrupt range per message, so ranges beyond this number are neither counted nor
     * reported.
     */
    static final int PLACES_MAX = 10_000;

    private final LogListener listener;
    private final Set<Long> positions = new HashSet<>();

    Damage(LogListener listener) {
        this.listener = listener;
    }

    void report(long position, long bytes, String reason) {
        boolean last;
        synchronized (this) {
            if (positions.size() == PLACES_MAX || !positions.add(position)) {
                return;
            }
            last = positions.size() == PLACES_MAX;
        }
        listener.damaged(position, bytes, last ? reason + "; further corrupt ranges are not reported" : reason);
    }

    synchronized void mended(long position) {
        positions.remove(position);
    }

    synchronized long count() {
        return positions.size();
    }
}
