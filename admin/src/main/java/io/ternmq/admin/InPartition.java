package io.ternmq.admin;

import org.jspecify.annotations.Nullable;

/** A result that refers to one partition. */
public interface InPartition {
    /** Returns the index of the partition's queue within its shard. */
    int partition();

    /** Returns the shard's broker name; null if there is only one. */
    @Nullable
    String broker();

    /**
     * Returns the partition's number in its topic, as Kafka's clients see it. Null from a server of version 0.1, and for a
     * retry that is shown under its original topic.
     */
    @Nullable
    Integer partitionNumber();
}
