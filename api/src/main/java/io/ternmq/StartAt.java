package io.ternmq;

/** Where a group or reader starts in a topic for which it has no committed offset. */
public enum StartAt {
    /** Starts with the oldest retained message. This is the default. */
    EARLIEST,
    /**
     * Starts with new messages only. The offset is recorded when the consumer first starts, so messages sent
     * afterwards while no consumer runs are delivered at the next start. Partitions added later are consumed from
     * their beginning. A topic created after the first start is also consumed from its beginning.
     */
    LATEST
}
