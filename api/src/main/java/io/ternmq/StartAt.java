package io.ternmq;

/** Where a group or reader starts in a topic for which it has no committed offset. */
public enum StartAt {
    /** Starts with the oldest retained message. This is the default. */
    EARLIEST,
    /**
     * Starts with new messages only. The offset is recorded at the first start, so messages sent while no consumer
     * runs are delivered at the next start. Partitions added later are consumed from their beginning, as is a topic
     * created while a member is running.
     */
    LATEST
}
