package io.ternmq.jdbc;

import io.ternmq.InvalidRequestException;
import io.ternmq.UnavailableException;
import io.ternmq.UnsupportedException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Function;
import javax.sql.DataSource;

/** Resolves the connection of the transaction that a caller wants to join. */
final class TransactionBinding {

    private static final String SPRING = "org.springframework.jdbc.datasource.DataSourceUtils";

    private TransactionBinding() {}

    static <T> T with(Object resource, Function<Connection, T> action) {
        if (resource instanceof Connection connection) {
            return action.apply(checked(connection));
        }
        if (resource instanceof DataSource source) {
            if (!hasSpring()) {
                throw new UnsupportedException(
                        "joining a DataSource without Spring, which tracks the current transaction (expected: "
                                + "spring-jdbc on the class path, or the Connection itself)");
            }
            return SpringTransaction.with(source, connection -> action.apply(checked(connection)));
        }
        throw new UnsupportedException("joining a " + resource.getClass().getName()
                + " (expected: a java.sql.Connection or a javax.sql.DataSource)");
    }

    private static Connection checked(Connection connection) {
        try {
            if (connection.getAutoCommit()) {
                throw new InvalidRequestException(
                        "connection: in auto-commit mode (expected: setAutoCommit(false), so that there is a "
                                + "transaction to join)");
            }
            return connection;
        } catch (SQLException e) {
            throw new UnavailableException("the connection cannot be joined: " + e.getMessage(), e);
        }
    }

    private static boolean hasSpring() {
        try {
            Class<?> unused = Class.forName(SPRING, false, TransactionBinding.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }
}
