package io.ternmq.jdbc.admin;

import io.ternmq.jdbc.topic.JdbcPartition;

/**
 * A partition with its retained offsets at one moment.
 *
 * @param end the offset that the next message will get
 */
record LogRange(JdbcPartition part, long end) {
    int id() {
        return part.id();
    }

    int number() {
        return part.partition().id();
    }

    String topic() {
        return part.partition().topic();
    }

    long begin() {
        return part.begin();
    }

    long count() {
        return Math.max(0, end - begin());
    }

    String table(long offset) {
        return part.spanOf(offset).table();
    }

    /** Returns where this partition's messages begin in the log table that holds the given offset. */
    long tableBegin(long offset) {
        return part.spanOf(offset).begin();
    }

    /** Returns where this partition's messages end (exclusive) in the log table that holds the given offset. */
    long tableEnd(long offset) {
        return Math.min(end, part.endOf(part.spanOf(offset)));
    }
}
