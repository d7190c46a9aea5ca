package io.ternmq.admin;

import org.jspecify.annotations.Nullable;

/**
 * The id and location of a message that an admin operation has sent.
 *
 * @param partition the queue within its shard
 * @param offset -1 if another shard has stored the message, but its response was lost
 * @param partitionNumber the partition, counted over all shards; null if it is unknown
 */
public record SentMessage(
        String id,
        @Name String topic,
        int partition,
        long offset,
        @Nullable Integer partitionNumber) {}
