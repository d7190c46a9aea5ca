package io.ternmq.shard.lease;

import java.util.ArrayList;
import java.util.List;

/** Accumulates the messages selected for one request. Shard thread only. */
final class DeliveryBatch {
    private final int countMax;
    private final int bytesMax;
    private final List<MessageLease> leases = new ArrayList<>();
    private long bytes;
    private long popTimeMs;
    private boolean hasMore;

    /** @param popTimeMinMs the earliest pop time that these leases may have */
    DeliveryBatch(AcquireLeases.Options options, long popTimeMinMs) {
        this.countMax = options.countMax();
        this.bytesMax = options.bytesMax();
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

    void add(MessageLease messageLease, int sizeBytes) {
        leases.add(messageLease);
        bytes += sizeBytes;
        popTimeMs = Math.max(popTimeMs, messageLease.popTimeMs() + 1);
    }

    /** Records that the search stopped early. */
    void markIncomplete() {
        hasMore = true;
    }

    boolean isComplete() {
        return !hasMore;
    }

    List<MessageLease> leases() {
        return leases;
    }

    /**
     * Returns the pop time shared by all leases of this batch. It is later than the pop time of any previous delivery
     * of these messages.
     */
    long popTimeMs() {
        return popTimeMs;
    }
}
