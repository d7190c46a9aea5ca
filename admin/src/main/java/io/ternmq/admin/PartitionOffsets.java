package io.ternmq.admin;

/**
 * A group's position in a partition.
 *
 * @param committed the committed offset; negative if there is none
 * @param inFlight messages delivered but not acknowledged
 * @param begin the offset of the oldest retained message
 * @param end the offset that the next message will get
 * @param lag the retained messages that are not acknowledged
 */
public record PartitionOffsets(
        @Name String topic, int partition, long committed, long inFlight, long begin, long end, long lag) {
    public boolean hasCommitted() {
        return committed >= 0;
    }

    /** Returns the offset of the next message to consume, skipping messages deleted by retention. */
    public long next() {
        return Math.max(begin, committed);
    }
}
