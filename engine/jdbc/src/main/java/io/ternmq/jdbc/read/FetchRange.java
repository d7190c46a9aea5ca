package io.ternmq.jdbc.read;

import io.ternmq.jdbc.topic.JdbcPartition;

/** A range of messages to read from a partition. */
public record FetchRange(JdbcPartition part, long from, int count) {
    /** Returns the first offset that retention has kept. */
    long begin() {
        return Math.max(from, part.begin());
    }

    String table() {
        return part.spanOf(from).table();
    }
}
