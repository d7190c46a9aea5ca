package io.ternmq.protocol.receive;

/** Collects the messages of a receive by lease. */
public interface ReceiveCollector extends ResponseCollector<LeasedMessageSink, ReceiveOutcome> {
    /**
     * Sets the pop time (the time at which the leases were taken), which identifies the leases of the messages
     * collected after this call.
     */
    void setPopTime(long popTimeMs);

    long bytes();
}
