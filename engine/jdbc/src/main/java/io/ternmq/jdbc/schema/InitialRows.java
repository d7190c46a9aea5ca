package io.ternmq.jdbc.schema;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.SqlFailures;
import io.ternmq.jdbc.sql.SqlTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rows that the schema's scripts insert. A test suite that empties all tables deletes them too. Immutable; runs on
 * the thread that holds the connection, which must be in auto-commit mode.
 */
public record InitialRows(Dialect dialect) {
    private static final Logger LOG = LoggerFactory.getLogger(InitialRows.class);

    /** The ids in a retry's origin have at most nine digits. */
    private static final long FIRST_ID_MAX = 900_000_000;

    /** Higher log numbers mark a pinned partition. */
    private static final long LOG_MAX = Integer.MAX_VALUE;

    /** The tables with generated ids, and a row of each that no name or number can collide with. */
    private static final Map<String, String> PLACEHOLDERS = Map.of(
            "tern_topic", "(id, name, partitions) VALUES (?, '', 0)",
            "tern_grp", "(id, name, attempts) VALUES (?, '', 0)",
            "tern_part", "(id, topic, no, log, first, earlier, next) VALUES (?, 0, 0, 0, 0, '', 0)");

    /** Returns a number that changes whenever the rows are restored; empty while one is missing. */
    public Optional<Long> stamp(Connection connection) throws SQLException {
        return dialect.number(
                connection,
                "SELECT since FROM tern_version WHERE number = 1 AND EXISTS (SELECT 1 FROM tern_logs)"
                        + " AND EXISTS (SELECT 1 FROM tern_chore WHERE name = 'move')");
    }

    /** Restores missing rows before the schema's version is known. Does nothing without the tables. */
    void restoreAtStart(Connection connection) throws SQLException {
        int version = versionOfTables(connection);
        if (version > 0 && stamp(connection).isEmpty()) {
            restore(connection, version);
        }
    }

    /** Returns 0 for MySQL's first scripts, which can simply run again, and which another process may be running now. */
    private int versionOfTables(Connection connection) throws SQLException {
        if (exists(connection, "tern_entry")) {
            return 3;
        }
        if (dialect.isMySql() || !exists(connection, "tern_version")) {
            return 0;
        }
        return exists(connection, "tern_note") ? 2 : 1;
    }

    private boolean exists(Connection connection, String table) throws SQLException {
        try {
            var _ = dialect.number(connection, "SELECT 1 FROM " + table + " LIMIT 1");
            return true;
        } catch (SQLException e) {
            if (SqlFailures.isMissingTable(e)) {
                return false;
            }
            throw e;
        }
    }

    /** Inserts the missing rows, and changes the {@link #stamp}. */
    public void restore(Connection connection) throws SQLException {
        restore(connection, SchemaScripts.REQUIRED);
    }

    private void restore(Connection connection, int version) throws SQLException {
        LOG.warn("The tables '{}…' were emptied; inserting their initial rows again", dialect.sql(Dialect.PREFIX));
        try {
            var _ = skipIds(connection, 0);
            dialect.insertIfAbsent(
                    connection, "INSERT INTO tern_chore (name, until) VALUES ('move', 0), ('keep', 0), ('schema', 0)");
            if (dialect.number(connection, "SELECT number FROM tern_logs LIMIT 1")
                    .isEmpty()) {
                String inUse = "SELECT coalesce(max(log), 0) FROM tern_part WHERE log <= " + LOG_MAX;
                dialect.insertIfAbsent(
                        connection,
                        "INSERT INTO tern_logs (number, began) VALUES (?, $now)",
                        dialect.number(connection, inUse).orElseThrow());
            }
            dialect.update(connection, "UPDATE tern_version SET since = $now WHERE number = 1");
            for (int number = version; number > 0; number--) {
                dialect.insertIfAbsent(connection, "INSERT INTO tern_version (number, since) VALUES (?, $now)", number);
            }
        } catch (SQLException e) {
            throw new SQLException(
                    "the queue's tables were emptied, and their initial rows could not be inserted again: "
                            + e.getMessage(),
                    e.getSQLState(),
                    e.getErrorCode(),
                    e);
        }
    }

    /**
     * Keeps new topics, partitions and groups from getting ids that running processes still know, because TRUNCATE can
     * restart the ids. No process knows the others' ids, so they continue at a number that follows the time.
     *
     * @param knownMax the highest id that this process knows
     * @return false if the user may not change PostgreSQL's sequences
     */
    public boolean skipIds(Connection connection, int knownMax) throws SQLException {
        long nowMs = dialect.number(connection, "SELECT $now").orElseThrow();
        long id = Math.max(nowMs % FIRST_ID_MAX, knownMax) + 1;
        for (Map.Entry<String, String> table : PLACEHOLDERS.entrySet()) {
            if (dialect.isMySql()) {
                boolean _ = SqlTransaction.run(
                        connection,
                        open -> dialect.insertIfAbsent(
                                        open, "INSERT INTO " + table.getKey() + ' ' + table.getValue(), id)
                                && dialect.update(open, "DELETE FROM " + table.getKey() + " WHERE id = ?", id) == 1);
            } else if (!skipSequence(connection, table.getKey(), id)) {
                return false;
            }
        }
        return true;
    }

    private boolean skipSequence(Connection connection, String table, long id) throws SQLException {
        String select = "SELECT setval(s, ?) FROM pg_get_serial_sequence('" + table + "', 'id') s WHERE nextval(s) < ?";
        try {
            var _ = dialect.number(connection, select, id, id);
            return true;
        } catch (SQLException e) {
            if (SqlFailures.isForbidden(e)) {
                return false;
            }
            throw e;
        }
    }
}
