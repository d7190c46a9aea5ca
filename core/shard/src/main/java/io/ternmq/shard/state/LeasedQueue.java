package io.ternmq.shard.state;

/** A leased queue, as seen by offset tracking. Shard thread only. */
public interface LeasedQueue {
    /** Advances to an offset committed by a pull consumer, closing any earlier leases. */
    void advanceTo(long offset);

    /** Returns the number of messages that consumers are processing. */
    int heldCount();
}
