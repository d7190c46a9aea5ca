package io.ternmq.jdbc;

import io.ternmq.InvalidRequestException;
import io.ternmq.jdbc.message.RowOrigin;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * The deduplication table {@code tern_once}: records which messages were processed in this database. Immutable; runs
 * on the thread that holds the connection.
 */
final class OnceRows {

    private final Dialect dialect;

    OnceRows(Dialect dialect) {
        this.dialect = dialect;
    }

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
        try {
            return !isBelowCommittedOffset(connection, message.group(), part, pos)
                    && insert(connection, message.group(), part, pos);
        } catch (SQLException e) {
            throw SqlFailures.of("recording a message as processed", e);
        }
    }

    private boolean insert(Connection connection, int group, int part, long pos) throws SQLException {
        String insert = dialect.insertIgnore("INSERT INTO tern_once (grp, part, pos, since) VALUES (?, ?, ?, $now)");
        try (PreparedStatement statement = connection.prepareStatement(insert)) {
            statement.setInt(1, group);
            statement.setInt(2, part);
            statement.setLong(3, pos);
            return statement.executeUpdate() == 1;
        }
    }

    /**
     * Treats a message below the group's committed offset as already processed. Its deduplication row may have been
     * purged, yet a process that was paused for hours may still try to handle the message.
     */
    private boolean isBelowCommittedOffset(Connection connection, int group, int part, long pos) throws SQLException {
        String select = dialect.sql("SELECT done FROM tern_claim WHERE grp = ? AND part = ?");
        try (PreparedStatement statement = connection.prepareStatement(select)) {
            statement.setInt(1, group);
            statement.setInt(2, part);
            try (ResultSet row = statement.executeQuery()) {
                return row.next() && row.getLong(1) > pos;
            }
        }
    }
}
