package io.ternmq.shard.state;

import io.ternmq.shard.claim.AcknowledgedOffsets;

/** A leased queue, as seen by offset tracking. Shard thread only. */
public interface LeasedQueue {
    /** Advances to an offset committed by a pull consumer, closing any earlier leases. */
    void advanceTo(long offset);

    /** Returns the number of messages that were delivered and not acknowledged, also if they wait for a retry. */
    int deliveredCount();

    /**
     * Returns how many messages were acknowledged out of order, as of the last commit.
     *
     * @param offset the committed offset, or the first retained one if that is higher
     */
    long acknowledgedFrom(long offset);

    AcknowledgedOffsets acknowledged();
}
