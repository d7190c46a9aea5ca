package io.ternmq.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection that is configured for the engine. Closing it restores its settings first, for the next user of a pool. Not thread-safe. */
public final class BorrowedConnection implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BorrowedConnection.class);

    /** Detects a database that has died without closing its sockets. */
    private static final int NETWORK_TIMEOUT_MS = 30_000;

    private final Step release;
    private Connection connection;
    private final Deque<Step> restoring = new ArrayDeque<>();

    @FunctionalInterface
    private interface Step {
        void run() throws SQLException;
    }

    @FunctionalInterface
    public interface Source {

        /** Opens a connection, which the caller must close. Blocks as long as the driver or the pool does. */
        BorrowedConnection open() throws SQLException;
    }

    private BorrowedConnection(Connection connection, Step release) {
        this.connection = connection;
        this.release = release;
    }

    /** Lends this connection. Closing the result restores what was changed through it, and then runs the action. */
    public BorrowedConnection lend(Runnable onReturn) {
        return new BorrowedConnection(connection, onReturn::run);
    }

    /** Takes ownership of a connection and puts it in auto-commit mode. The connection is closed if this fails. */
    public static BorrowedConnection of(Connection pooled) throws SQLException {
        BorrowedConnection borrowed = new BorrowedConnection(pooled, pooled::close);
        return borrowed.change(() -> {
            Connection connection = DruidConnections.unwrap(pooled);
            borrowed.connection = connection;
            int timeoutMs = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MS);
            borrowed.restoring.push(() -> connection.setNetworkTimeout(Runnable::run, timeoutMs));
            if (!connection.getAutoCommit()) {
                connection.setAutoCommit(true);
                borrowed.restoring.push(() -> connection.setAutoCommit(false));
            }
        });
    }

    /**
     * Makes PostgreSQL's driver use unnamed prepared statements, because named ones do not work behind a pooler in
     * transaction mode. Closes the connection on failure.
     */
    public BorrowedConnection withUnnamedStatements() throws SQLException {
        return change(() -> {
            PostgresDriver driver = PostgresDriver.of(connection);
            if (driver != null) {
                int threshold = driver.prepareThreshold();
                driver.setPrepareThreshold(0);
                restoring.push(() -> driver.setPrepareThreshold(threshold));
            }
        });
    }

    /** Sets READ COMMITTED and applies the dialect's settings. Closes the connection on failure. */
    public BorrowedConnection with(Dialect dialect) throws SQLException {
        return change(() -> {
            int isolation = connection.getTransactionIsolation();
            if (isolation != Connection.TRANSACTION_READ_COMMITTED) {
                connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
                restoring.push(() -> connection.setTransactionIsolation(isolation));
            }
            dialect.begin(connection);
            restoring.push(() -> dialect.end(connection));
        });
    }

    /**
     * Selects the queue's schema, because a pooled connection may still be set to that of a tenant. Closes the
     * connection on failure.
     */
    public BorrowedConnection in(QueueSchema schema) throws SQLException {
        return change(() -> {
            String searchPath = QueueSchema.searchPath(connection, schema.dialect());
            if (!searchPath.equals(schema.searchPath())) {
                schema.setSearchPath(connection, schema.searchPath());
                restoring.push(() -> schema.setSearchPath(connection, searchPath));
            }
        });
    }

    /** Listens on a channel of PostgreSQL, and holds a shared advisory lock, until this connection is closed. */
    public PostgresDriver listen(String channel, int firstKey, int secondKey) throws SQLException {
        PostgresDriver driver = Objects.requireNonNull(PostgresDriver.of(connection));
        String keys = "(" + firstKey + ", " + secondKey + ")";
        execute("LISTEN " + channel + "; SELECT pg_try_advisory_lock_shared" + keys);
        restoring.push(() -> {
            execute("UNLISTEN " + channel + "; SELECT pg_advisory_unlock_shared" + keys);
            var _ = driver.notifications(-1); // the driver would keep them for the pool's next user
        });
        return driver;
    }

    private void execute(String text) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(text);
        }
    }

    private BorrowedConnection change(Step step) throws SQLException {
        try {
            step.run();
            return this;
        } catch (SQLException | RuntimeException e) {
            close();
            throw e;
        }
    }

    public Connection connection() {
        return connection;
    }

    @Override
    public void close() {
        try {
            try {
                while (!restoring.isEmpty()) {
                    restoring.pop().run();
                }
            } finally {
                release.run();
            }
        } catch (SQLException | RuntimeException e) {
            LOG.debug("A connection could not be restored or closed: {}", e.toString());
        }
    }
}
