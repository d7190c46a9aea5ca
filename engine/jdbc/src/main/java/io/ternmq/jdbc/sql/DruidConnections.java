package io.ternmq.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Unwraps the connections of Alibaba's Druid. Its SQL firewall rejects what its parser does not know, which includes
 * the queue's routines and several of its queries.
 *
 * <p>Never write in an application's transaction on the result. Druid skips the rollback of a transaction in which it
 * has seen no statement, and then commits it by restoring auto-commit.
 */
public final class DruidConnections {

    private static final Optional<Class<?>> POOLED = find("com.alibaba.druid.pool.DruidPooledConnection");

    private DruidConnections() {}

    private static Optional<Class<?>> find(String name) {
        try {
            return Optional.of(Class.forName(name, false, DruidConnections.class.getClassLoader()));
        } catch (ClassNotFoundException e) {
            return Optional.empty();
        }
    }

    static boolean isWrapped(Connection connection) throws SQLException {
        return POOLED.isPresent() && connection.isWrapperFor(POOLED.get());
    }

    /** Returns the argument if it is not Druid's, or if the firewall's setting {@code wrapAllow} is off. */
    public static Connection unwrap(Connection connection) throws SQLException {
        if (!isWrapped(connection)) {
            return connection;
        }
        Connection driver = ((Connection) connection.unwrap(POOLED.orElseThrow())).unwrap(Connection.class);
        return driver != null ? driver : connection;
    }
}
