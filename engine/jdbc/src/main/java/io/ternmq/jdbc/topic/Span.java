package io.ternmq.jdbc.topic;

import io.ternmq.jdbc.sql.Dialect;

/**
 * The messages of a partition that are stored in one log table.
 *
 * @param log the number of the log
 * @param begin their first offset
 */
public record Span(long log, long begin) {
    public String table() {
        return Dialect.logTable(log);
    }
}
