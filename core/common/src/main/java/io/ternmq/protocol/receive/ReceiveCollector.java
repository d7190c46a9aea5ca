package io.ternmq.protocol.receive;

/** Collects the messages of a receive by lease. */
public interface ReceiveCollector extends ResponseCollector<LeasedMessageSink, ReceiveOutcome> {
    /**
     * Sets the pop time, which is when the leases were taken. It applies to the messages collected after this call, and
     * identifies their leases.
     */
    void setPopTime(long popTimeMs);

    long bytes();
}
