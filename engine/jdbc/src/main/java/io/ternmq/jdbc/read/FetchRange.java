package io.ternmq.jdbc.read;

import io.ternmq.jdbc.topic.JdbcPartition;

/**
 * A range of messages to read from a partition.
 *
 * @param history what the reader has seen before, which the same statement confirms
 */
public record FetchRange(JdbcPartition part, long from, int count, ReadHistory history) {

    public FetchRange(JdbcPartition part, long from, int count) {
        this(part, from, count, ReadHistory.NONE);
    }

    /** Returns a range that only confirms a history. */
    public static FetchRange confirming(JdbcPartition part, ReadHistory history) {
        return new FetchRange(part, part.begin(), 0, history);
    }

    /** Returns the first offset that retention has kept. */
    long begin() {
        return Math.max(from, part.begin());
    }

    String table() {
        return part.spanOf(from).table();
    }
}
