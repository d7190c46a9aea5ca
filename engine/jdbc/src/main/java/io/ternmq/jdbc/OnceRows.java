package io.ternmq.jdbc;

import io.ternmq.InvalidRequestException;
import io.ternmq.jdbc.message.RowOrigin;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * The deduplication table {@code tern_once}: records which messages were processed in this database. Immutable; runs
 * on the thread that holds the connection.
 */
record OnceRows(Dialect dialect) {

    /** Returns false if the message is already recorded. Blocks while another transaction is inserting it. */
    boolean add(Connection connection, RowOrigin message) {
        if (message.group() == 0) {
            throw new InvalidRequestException(
                    "once: a message that was read without a group (expected: one of a consumer or receiver)");
        }
        String first = message.first();
        int colon = first.indexOf(':');
        int part = Integer.parseInt(first.substring(0, colon));
        long pos = Long.parseLong(first.substring(colon + 1));
        String insert = "INSERT INTO tern_once (grp, part, pos, since) VALUES (?, ?, ?, $now)";
        try {
            return !isBelowCommittedOffset(connection, message.group(), part, pos)
                    && dialect.insertIfAbsent(connection, insert, message.group(), part, pos);
        } catch (SQLException e) {
            throw SqlFailures.of("recording a message as processed", e);
        }
    }

    /**
     * Treats a message below the group's committed offset as already processed. Its deduplication row may have been
     * purged, yet a process that was paused for hours may still try to handle the message.
     */
    private boolean isBelowCommittedOffset(Connection connection, int group, int part, long pos) throws SQLException {
        String select = "SELECT done FROM tern_claim WHERE grp = ? AND part = ?";
        return dialect.number(connection, select, group, part).orElse(0L) > pos;
    }
}
