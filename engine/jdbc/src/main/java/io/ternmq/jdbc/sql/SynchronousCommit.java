package io.ternmq.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Makes the queue's writes wait for the disk on a PostgreSQL that has {@code synchronous_commit=off}. It changes the
 * setting for one transaction at a time, because a pooler would pass a session's setting on to other clients. That
 * includes an application's transaction that a send joins, or an outbox could relay a message whose row a crash then
 * loses. Thread-safe.
 */
final class SynchronousCommit {
    private volatile boolean isOff;

    void inspect(Connection connection) throws SQLException {
        String select = ReadRouting.PGPOOL_HINT + "SELECT 1 WHERE current_setting('synchronous_commit') = 'off'";
        // It is never reset, because the connections of a pool may differ.
        if (!isOff && !Statements.rows(connection, select, row -> true).isEmpty()) {
            isOff = true;
        }
    }

    <T> T run(Connection connection, Session.Work<T> work) throws SQLException {
        if (!isOff) {
            return work.run(connection);
        }
        return connection.getAutoCommit()
                ? SqlTransaction.run(connection, open -> turnOnAndRun(open, work))
                : turnOnAndRun(connection, work);
    }

    private static <T> T turnOnAndRun(Connection connection, Session.Work<T> work) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("SELECT set_config('synchronous_commit', 'on', true)");
        }
        return work.run(connection);
    }
}
