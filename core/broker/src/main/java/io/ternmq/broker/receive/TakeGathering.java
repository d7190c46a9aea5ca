package io.ternmq.broker.receive;

import io.ternmq.broker.lease.TakenSink;

/** Collects the messages of a receive by lease. */
public interface TakeGathering extends Gathering<TakenSink, TakeEnd> {
    /** Sets the pop time that identifies the leases of the following messages. */
    void taken(long popTimeMs);

    /** Returns the number of bytes collected. */
    long bytes();
}
