package io.ternmq.log.index;

import java.util.concurrent.atomic.AtomicIntegerArray;

/** Counts the reads of mapped blocks that are in progress, so that no file is unmapped under one. Thread-safe. */
final class ActiveReaders {
    private static final int STRIPE_COUNT = 16;
    private static final int INTS_PER_CACHE_LINE = 16;

    private final AtomicIntegerArray counts = new AtomicIntegerArray(STRIPE_COUNT * INTS_PER_CACHE_LINE);

    /** Returns the argument for {@link #exit}. */
    int enter() {
        int stripe = (System.identityHashCode(Thread.currentThread()) & (STRIPE_COUNT - 1)) * INTS_PER_CACHE_LINE;
        counts.getAndIncrement(stripe);
        return stripe;
    }

    void exit(int stripe) {
        counts.getAndDecrement(stripe);
    }

    /** Returns true only if every read that began before this call has ended. */
    boolean isQuiescent() {
        for (int stripe = 0; stripe < counts.length(); stripe += INTS_PER_CACHE_LINE) {
            if (counts.get(stripe) != 0) {
                return false;
            }
        }
        return true;
    }
}
