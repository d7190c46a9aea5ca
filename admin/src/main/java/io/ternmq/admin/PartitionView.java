package io.ternmq.admin;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A partition of a topic.
 *
 * @param firstOffset the offset of the oldest retained message
 * @param endOffset the offset that the next message will get
 * @param readable whether routes offer it to consumers; if not, it is only being drained
 * @param writable whether routes offer it to producers
 * @param oldest the store time of its first message; null if it is empty
 * @param newest the store time of its last message; null if it is empty
 * @param broker the shard; null if there is only one
 */
public record PartitionView(
        int partition,
        long firstOffset,
        long endOffset,
        long messages,
        boolean readable,
        boolean writable,
        @Nullable Instant oldest,
        @Nullable Instant newest,
        @Nullable String broker,
        @Nullable Integer partitionNumber)
        implements InPartition {

    /** For a queue with one shard. */
    public PartitionView(
            int partition,
            long firstOffset,
            long endOffset,
            long messages,
            boolean readable,
            boolean writable,
            @Nullable Instant oldest,
            @Nullable Instant newest,
            @Nullable String broker) {
        this(partition, firstOffset, endOffset, messages, readable, writable, oldest, newest, broker, partition);
    }
}
