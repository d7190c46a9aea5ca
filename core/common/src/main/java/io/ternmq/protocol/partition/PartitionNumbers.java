package io.ternmq.protocol.partition;

/** Tells the numbers that the queues of one shard have in their topics. */
@FunctionalInterface
public interface PartitionNumbers {
    int UNKNOWN = -1;

    /** The field of a route's broker that lists the numbers of its queues, for TernMQ's client. */
    String FIELD = "partitionNumbers";

    /** Returns the number, or {@link #UNKNOWN}. */
    int of(String topic, int queueId);
}
