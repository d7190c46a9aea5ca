package io.ternmq.broker.lease;

import java.util.ArrayList;
import java.util.List;

/** Accumulates the messages selected for one request. Shard thread only. */
final class HandOut {
    private final int countMax;
    private final int bytesMax;
    private final List<Lease> leases = new ArrayList<>();
    private long bytes;
    private long popTimeMs;
    private boolean hasMore;

    /** @param popTimeMinMs the earliest pop time that these leases may have */
    HandOut(TakeMessages.Terms terms, long popTimeMinMs) {
        this.countMax = terms.countMax();
        this.bytesMax = terms.bytesMax();
        this.popTimeMs = popTimeMinMs;
    }

    boolean isFull() {
        return leases.size() >= countMax || bytes >= bytesMax;
    }

    boolean isEmpty() {
        return leases.isEmpty();
    }

    /** Returns whether a message of that size fits; the first message always does. */
    boolean fits(int sizeBytes) {
        return leases.isEmpty() || bytes + sizeBytes <= bytesMax;
    }

    void add(Lease lease, int sizeBytes) {
        leases.add(lease);
        bytes += sizeBytes;
        popTimeMs = Math.max(popTimeMs, lease.popTimeMs() + 1);
    }

    /** Records that the search stopped early. */
    void leaveRest() {
        hasMore = true;
    }

    boolean hasSeenAll() {
        return !hasMore;
    }

    List<Lease> leases() {
        return leases;
    }

    /** Returns the common pop time, which is later than any earlier pop time of these messages. */
    long popTimeMs() {
        return popTimeMs;
    }
}
