package io.ternmq.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;

/** Opens connections to the database. Thread-safe. */
@FunctionalInterface
public interface ConnectionSource {

    /**
     * Opens a connection, which the caller must close.
     *
     * @throws SQLException if the database is unreachable or rejects the login
     */
    Connection open() throws SQLException;
}
