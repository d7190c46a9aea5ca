package io.ternmq.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;

/** Runs several statements atomically. */
public final class SqlTransaction {
    private SqlTransaction() {}

    /** @param connection must be in auto-commit mode; that mode is restored afterwards */
    public static <T> T run(Connection connection, Session.Work<T> work) throws SQLException {
        connection.setAutoCommit(false);
        try {
            T result = work.run(connection);
            connection.commit();
            return result;
        } finally {
            if (!connection.isClosed()) {
                connection.rollback();
                connection.setAutoCommit(true);
            }
        }
    }
}
