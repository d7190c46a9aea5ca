package io.ternmq.cli.copy;

import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.LongStream;

/** Hashes that can each be taken as often as they were added. Takes eight bytes for each. Not thread-safe. */
final class HashMultiset {
    private final long[] sorted;
    private final BitSet taken = new BitSet();

    HashMultiset(LongStream hashes) {
        sorted = hashes.toArray();
        Arrays.sort(sorted);
    }

    /** Returns false if no such hash is left. */
    boolean take(long hash) {
        int at = Arrays.binarySearch(sorted, hash);
        while (at > 0 && sorted[at - 1] == hash) {
            at--;
        }
        at = at < 0 ? sorted.length : taken.nextClearBit(at);
        boolean isLeft = at < sorted.length && sorted[at] == hash;
        if (isLeft) {
            taken.set(at);
        }
        return isLeft;
    }

    /** Also finds a hash that is taken. */
    boolean contains(long hash) {
        return Arrays.binarySearch(sorted, hash) >= 0;
    }

    void putAllBack() {
        taken.clear();
    }
}
