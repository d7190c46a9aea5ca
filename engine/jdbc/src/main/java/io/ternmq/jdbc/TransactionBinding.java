package io.ternmq.jdbc;

import io.ternmq.InvalidRequestException;
import io.ternmq.UnavailableException;
import io.ternmq.UnsupportedException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.Function;
import javax.sql.DataSource;

/** Resolves the connection of the transaction that a caller wants to join. Thread-safe. */
final class TransactionBinding {

    private static final boolean HAS_SPRING = isPresent("org.springframework.jdbc.datasource.DataSourceUtils");

    private static final boolean HAS_MYBATIS = isPresent("org.apache.ibatis.session.SqlSession");

    private final DatabaseIdentity identity;

    TransactionBinding(DatabaseIdentity identity) {
        this.identity = identity;
    }

    /** @throws InvalidRequestException unless the resource has an open transaction in the queue's database */
    <T> T with(Object resource, Function<Connection, T> action) {
        if (resource instanceof MarkedJoin marked) {
            return with(marked.resource(), action);
        }
        try {
            if (resource instanceof Connection connection) {
                return action.apply(checked(connection));
            }
            if (resource instanceof DataSource source) {
                return with(source, action);
            }
            if (resource instanceof JtaDataSource(DataSource pool)) {
                try (Connection enlisted = pool.getConnection()) {
                    return action.apply(checked(enlisted));
                }
            }
            if (HAS_MYBATIS && MyBatisSessions.isSession(resource)) {
                return action.apply(checked(MyBatisSessions.connectionForWriting(resource)));
            }
        } catch (SQLException e) {
            throw new UnavailableException("the connection cannot be joined: " + e.getMessage(), e);
        }
        throw new UnsupportedException("joining a " + resource.getClass().getName()
                + " (expected: a java.sql.Connection, a javax.sql.DataSource or a MyBatis SqlSession)");
    }

    private <T> T with(DataSource source, Function<Connection, T> action) throws SQLException {
        if (DynamicDataSourceTransaction.isActive()) {
            return action.apply(checked(DynamicDataSourceTransaction.connection(source)));
        }
        if (!HAS_SPRING) {
            throw new UnsupportedException(
                    "joining a DataSource without Spring, which tracks the current transaction (expected: "
                            + "spring-jdbc on the class path, or the Connection itself)");
        }
        return SpringTransaction.with(
                source,
                connection -> identity.mismatch(connection).isEmpty(),
                connection -> action.apply(checked(connection)));
    }

    boolean canJoin(Object resource) {
        try {
            return with(resource, connection -> true);
        } catch (InvalidRequestException | UnsupportedException elsewhere) {
            return false;
        }
    }

    /** Makes the thread's Spring transaction, if it has one, roll back on every exception. */
    void requireRollbackOnException() {
        if (HAS_SPRING) {
            RollbackOnException.register();
        }
    }

    /** Makes the thread's Spring transaction fail at its commit, if the database has aborted it by then. */
    void rejectAbortedCommit(Object resource, Connection connection) {
        if (HAS_SPRING && resource instanceof DataSource && !DynamicDataSourceTransaction.isActive()) {
            RejectAbortedCommit.register(connection);
        }
    }

    /**
     * Rejects the connection of a MyBatis session that no transaction manager controls. A session that has seen no write
     * does not roll back, and commits when it is closed, even after an exception.
     */
    void requireSeenByMyBatis(Object resource) {
        if (HAS_MYBATIS
                && resource instanceof Connection
                && !(HAS_SPRING && SpringTransaction.isActive())
                && MyBatisCallers.isOnStack()) {
            throw new InvalidRequestException(
                    "once: a Connection in code that takes one from a MyBatis SqlSession (expected: the"
                            + " session itself, which otherwise commits the record even if the handler throws; or handleOnce)");
        }
    }

    private Connection checked(Connection connection) throws SQLException {
        if (connection.getAutoCommit()) {
            throw new InvalidRequestException(
                    "connection: in auto-commit mode (expected: setAutoCommit(false), so that there is a "
                            + "transaction to join)");
        }

        Optional<String> mismatch = identity.mismatch(connection);
        if (mismatch.isPresent()) {
            throw new InvalidRequestException("The transaction cannot be joined: " + mismatch.get()
                    + ". Open a queue in that database, or send a prepared message (in Spring Boot,"
                    + " with a TransactionChecker bean)");
        }
        return connection;
    }

    private static boolean isPresent(String className) {
        try {
            var _ = Class.forName(className, false, TransactionBinding.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }
}
