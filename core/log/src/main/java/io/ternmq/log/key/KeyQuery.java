package io.ternmq.log.key;

import io.ternmq.log.index.LogBounds;
import org.agrona.collections.LongArrayList;

/** The criteria of one key lookup and its results so far, newest first. Not thread-safe. */
final class KeyQuery {
    private final long keyHash;
    private final long fromTimeMs;
    private final long toTimeMs;
    private final int countMax;
    private final LongArrayList found;
    private final LogBounds bounds;

    KeyQuery(long keyHash, KeyTimes times, int countMax, LongArrayList found, LogBounds bounds) {
        this.keyHash = keyHash;
        this.fromTimeMs = times.fromMs();
        this.toTimeMs = times.toMs();
        this.countMax = countMax;
        this.found = found;
        this.bounds = bounds;
    }

    /** A time range, inclusive at both ends. */
    record KeyTimes(long fromMs, long toMs) {}

    void restart() {
        found.clear();
    }

    boolean isFull() {
        return found.size() >= countMax;
    }

    long keyHash() {
        return keyHash;
    }

    long fromTimeMs() {
        return fromTimeMs;
    }

    long toTimeMs() {
        return toTimeMs;
    }

    /** Adds the entry to the results if it matches. Entries must be offered newest first. */
    void offer(long hash, long position, long timeMs) {
        boolean matches = hash == keyHash
                && timeMs >= fromTimeMs
                && timeMs <= toTimeMs
                && position < bounds.committedPosition()
                && !bounds.deleted().contains(position);
        boolean isRepeated = !found.isEmpty() && found.getLong(found.size() - 1) == position;
        if (matches && !isRepeated) {
            found.addLong(position);
        }
    }
}
