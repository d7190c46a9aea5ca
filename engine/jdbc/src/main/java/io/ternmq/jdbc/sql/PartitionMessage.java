package io.ternmq.jdbc.sql;

import org.jspecify.annotations.Nullable;

/**
 * A message and its destination.
 *
 * @param part the partition's id in the database
 * @param sent the id to record with the message; null if its topic has no deduplication window
 * @param size null unless an ordering key has chosen the partition
 */
public record PartitionMessage(
        int part,
        NewMessage message,
        @Nullable SentId sent,
        @Nullable TopicSize size) {

    public PartitionMessage(int part, NewMessage message) {
        this(part, message, null, null);
    }
}
