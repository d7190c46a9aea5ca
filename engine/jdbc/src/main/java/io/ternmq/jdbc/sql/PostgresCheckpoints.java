package io.ternmq.jdbc.sql;

import static io.ternmq.jdbc.sql.PostgresDialect.array;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Writes progress checkpoints and heartbeats on PostgreSQL. Updating one row repeatedly would become slow: PostgreSQL
 * keeps every row version that an open transaction might see, and a lookup scans them all. So each write inserts a new
 * row with a higher key and deletes the previous row by its key. Readers find the newest row by scanning backwards.
 * Immutable.
 */
final class PostgresCheckpoints {

    private static final String UPDATE =
            "UPDATE tern_claim c SET done = n.done, mark = n.mark, open = n.open, noted = $now"
                    + " FROM unnest(?, ?, ?, ?, ?, ?) WITH ORDINALITY n (grp, part, epoch, done, mark, open, i)"
                    + " WHERE c.grp = n.grp AND c.part = n.part AND c.epoch = n.epoch RETURNING n.i";

    private final boolean areAppended;
    private final UnaryOperator<String> sql;

    /**
     * @param areAppended whether the schema has the append-only tables
     * @param sql translates portable statements
     */
    PostgresCheckpoints(boolean areAppended, UnaryOperator<String> sql) {
        this.areAppended = areAppended;
        this.sql = sql;
    }

    boolean areAppended() {
        return areAppended;
    }

    /** See {@link Dialect#checkpoint}. */
    boolean[] checkpoint(Connection connection, List<ClaimCheckpoint> checkpoints) throws SQLException {
        String update = areAppended ? "SELECT tern_keep_notes(?, ?, ?, ?, ?, ?)" : UPDATE;
        boolean[] stored = new boolean[checkpoints.size()];
        try (PreparedStatement statement = connection.prepareStatement(sql.apply(update))) {
            statement.setArray(1, array(connection, "int4", checkpoints, Integer[]::new, ClaimCheckpoint::group));
            statement.setArray(2, array(connection, "int4", checkpoints, Integer[]::new, ClaimCheckpoint::part));
            statement.setArray(3, array(connection, "int8", checkpoints, Long[]::new, ClaimCheckpoint::epoch));
            statement.setArray(4, array(connection, "int8", checkpoints, Long[]::new, ClaimCheckpoint::committed));
            statement.setArray(5, array(connection, "int8", checkpoints, Long[]::new, ClaimCheckpoint::limit));
            statement.setArray(6, array(connection, "text", checkpoints, String[]::new, ClaimCheckpoint::unacked));
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    stored[rows.getInt(1) - 1] = true;
                }
            }
        }
        return stored;
    }

    /** See {@link Dialect#mergeCheckpoint}. */
    void mergeCheckpoint(Connection connection, int group, int part) throws SQLException {
        if (!areAppended) {
            return;
        }
        String update = "UPDATE tern_claim c SET done = p.done, mark = p.mark, open = p.open, noted = p.noted"
                + " FROM tern_progress p WHERE c.grp = ? AND c.part = ? AND p.grp = c.grp AND p.part = c.part"
                + " AND p.epoch = c.epoch AND (p.done, p.mark, p.open) IS DISTINCT FROM (c.done, c.mark, c.open)";
        try (PreparedStatement statement = connection.prepareStatement(sql.apply(update))) {
            statement.setInt(1, group);
            statement.setInt(2, part);
            statement.executeUpdate();
        }
    }

    /** See {@link Dialect#heartbeat}. */
    boolean heartbeat(Connection connection, String process, long leaseMs) throws SQLException {
        String beat = areAppended
                ? "SELECT 1 WHERE tern_renew(?, ?)"
                : "UPDATE tern_process SET until = $now + ? WHERE id = ? RETURNING 1";
        try (PreparedStatement statement = connection.prepareStatement(sql.apply(beat))) {
            statement.setString(areAppended ? 1 : 2, process);
            statement.setLong(areAppended ? 2 : 1, leaseMs);
            try (ResultSet row = statement.executeQuery()) {
                return row.next();
            }
        }
    }
}
