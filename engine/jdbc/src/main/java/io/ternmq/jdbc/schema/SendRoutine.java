package io.ternmq.jdbc.schema;

import io.ternmq.UnsupportedException;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.SqlFailures;
import io.ternmq.jdbc.sql.SqlTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;

/**
 * Closes topics to the routine {@code tern_send}. Its callers may not read a topic's attributes, so it goes by the column
 * {@code tern_topic.read_only} of schema version 4. That version locks the table and replaces the routine under its
 * callers, so it is installed only when it is first needed.
 *
 * @param creates whether the schema may be changed
 */
public record SendRoutine(Dialect dialect, String prefix, boolean creates) {
    /** The SQL states of an unknown column, in PostgreSQL and in MySQL. */
    private static final Set<String> MISSING_COLUMN = Set.of("42703", "42S22");

    private static final String REJECTION = "is read-only";

    /**
     * Makes sure that {@link #setReadOnly} has an effect.
     *
     * @throws UnsupportedException if the schema stays too old
     */
    public void requireClosable(Connection connection, String topic) throws SQLException {
        if (isClosable(connection, topic)) {
            return;
        }
        var schema = new Schema(dialect, prefix);
        String obstacle = "";
        if (creates) {
            try {
                schema.installNewest(connection);
                return;
            } catch (SQLException e) {
                if (!SqlFailures.isForbidden(e)) {
                    throw e;
                }
                obstacle = "The user may not change the schema: " + e.getMessage() + ". ";
            }
        }
        throw new UnsupportedException("schema: version " + SchemaScripts.REQUIRED + " of the tables '" + prefix
                + "…' (expected: " + SchemaScripts.NEWEST + ", for a read-only topic). " + obstacle
                + "Run the script that this prints: " + schema.printCommand(SchemaScripts.REQUIRED));
    }

    /** Tries it and rolls back, because a MySQL dump can have the recorded version without its routines. */
    private boolean isClosable(Connection connection, String topic) throws SQLException {
        try {
            return SqlTransaction.run(connection, open -> {
                update(open, topic, true);
                try (var send = open.prepareStatement(dialect.sql(
                        dialect.isMySql() ? "CALL tern_send(?, '', '')" : "SELECT tern_send(?, '', ''::text)"))) {
                    send.setString(1, topic);
                    send.execute();
                }
                open.rollback();
                return false;
            });
        } catch (SQLException e) {
            if (String.valueOf(e.getMessage()).contains(REJECTION)) {
                return true;
            }
            if (isMissingColumn(e) || e.getErrorCode() == Schema.PROCEDURE_MISSING) {
                return false;
            }
            throw e;
        }
    }

    public void setReadOnly(Connection connection, String topic, boolean isReadOnly) throws SQLException {
        try {
            update(connection, topic, isReadOnly);
        } catch (SQLException e) {
            if (isReadOnly || !isMissingColumn(e)) {
                throw e;
            }
        }
    }

    private void update(Connection connection, String topic, boolean isReadOnly) throws SQLException {
        dialect.update(connection, "UPDATE tern_topic SET read_only = ? WHERE name = ?", isReadOnly ? 1 : 0, topic);
    }

    private static boolean isMissingColumn(SQLException e) {
        return MISSING_COLUMN.contains(String.valueOf(e.getSQLState()));
    }
}
