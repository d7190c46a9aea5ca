package io.ternmq.broker.receive;

import io.ternmq.shard.lease.LeasedMessageSink;

/** Collects the messages of a receive by lease. */
public interface ReceiveCollector extends ResponseCollector<LeasedMessageSink, ReceiveOutcome> {
    /** Sets the pop time that identifies the leases of the following messages. */
    void setPopTime(long popTimeMs);

    /** Returns the number of bytes collected. */
    long bytes();
}
