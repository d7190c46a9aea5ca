package io.ternmq.cluster;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Corrupt log ranges awaiting repair from other replicas. Those may be offline, so a range is retried until it is
 * repaired. The log bounds the number of ranges it reports. Single-threaded, except for {@link #add}.
 */
final class DamagedPlaces {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedPlaces.class);
    static final long AGAIN_MS = 30_000;

    private final EpochClock clock;
    private final Queue<Place> places = new ConcurrentLinkedQueue<>();
    private long triedMs;
    private boolean triesAgain;

    private record Place(long position, long bytes) {}

    @FunctionalInterface
    interface Mender {
        /** Returns true if the range needs no further attempt. */
        boolean mend(long position, long bytes);
    }

    DamagedPlaces(EpochClock clock) {
        this.clock = clock;
    }

    /** Thread-safe. */
    void add(long position, long bytes) {
        places.add(new Place(position, bytes));
    }

    boolean isDue() {
        long sinceMs = clock.time() - triedMs;
        return !places.isEmpty() && (!triesAgain || sinceMs >= AGAIN_MS || sinceMs < 0);
    }

    void mend(Mender mender) {
        places.removeIf(place -> mender.mend(place.position(), place.bytes()));
        boolean isLeft = !places.isEmpty();
        if (isLeft && !triesAgain) {
            LOG.error(
                    "Failed to repair {} corrupt log ranges (the first at position {}) from other replicas; " + "retrying every {} s",
                    places.size(),
                    places.element().position(),
                    AGAIN_MS / 1_000);
        }
        triesAgain = isLeft;
        triedMs = clock.time();
    }
}
