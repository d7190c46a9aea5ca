package io.ternmq.jdbc;

import io.ternmq.UnavailableException;
import io.ternmq.UnsupportedException;
import io.ternmq.engine.DaemonThreads;
import io.ternmq.jdbc.schema.Schema;
import io.ternmq.jdbc.sql.BorrowedConnection;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.MySqlDialect;
import io.ternmq.jdbc.sql.PostgresDialect;
import io.ternmq.jdbc.sql.PostgresDriver;
import io.ternmq.jdbc.sql.QueueSchema;
import io.ternmq.jdbc.sql.ReadRouting;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * A database that has passed the startup checks and has the schema.
 *
 * @param source opens connections that are configured for the engine
 * @param isPooled whether the connections come from a pool, in which case idle connections are returned to it
 * @param canListen whether a connection can be spared to wait for PostgreSQL's notifications, and would get them
 * @param dialect the SQL dialect for the database product
 * @param schema where the tables are
 * @param url the URL that the driver reports
 * @param timeMs the time on the database's clock at startup
 * @param setup what the startup checks have found
 */
record Database(
        BorrowedConnection.Source source,
        boolean isPooled,
        boolean canListen,
        Dialect dialect,
        QueueSchema schema,
        String url,
        long timeMs,
        DatabaseSetup setup) {

    /** Checks the setup, and creates or upgrades the schema if the settings allow it. */
    static Database open(DatabaseAddress address, JdbcSettings settings) throws SQLException {
        if (address instanceof DatabaseAddress.OfUrl) {
            return prepare(address, settings);
        }
        address.initialize();
        // Open on another thread, as the engine runs. On this one, the DataSource might return the connection of the
        // application's transaction, or route to the current tenant.
        FutureTask<Database> opening = new FutureTask<>(() -> prepare(address, settings));
        DaemonThreads.start("ternmq-startup", opening);
        try {
            return opening.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof SQLException cause) {
                throw cause;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            opening.cancel(true);
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted while opening the queue", e);
        }
    }

    private static Database prepare(DatabaseAddress address, JdbcSettings settings) throws SQLException {
        Dialect dialect;
        boolean isPooled;
        boolean isUnnamed;
        boolean canListen;

        QueueSchema home;
        ReadRouting routing = new ReadRouting();
        DatabaseSetup setup = new DatabaseSetup(routing);
        try (BorrowedConnection borrowed = address.borrow().withUnnamedStatements()) {
            Connection connection = borrowed.connection();
            isPooled = address.checkPool(connection);
            String product = connection.getMetaData().getDatabaseProductName();
            dialect = dialect(product, settings.prefix(), routing);
            setup.inspect(connection, dialect);
            dialect.checkServer(connection);
            boolean isBehindPooler = PostgresDriver.isBehindPooler(connection);
            if (isBehindPooler) {
                requireReadCommitted(connection, dialect);
            }
            isUnnamed = isBehindPooler && !connection.getMetaData().getURL().contains("prepareThreshold=");
            canListen = PostgresDriver.drives(connection) && !isBehindPooler && (!isPooled || address.isLargePool());
            borrowed.with(dialect);
            prepareSchema(new Schema(dialect, settings.prefix()), connection, settings, setup);
            home = QueueSchema.of(connection, dialect);
        }
        BorrowedConnection.Source source = () -> {
            BorrowedConnection borrowed = address.borrow();
            BorrowedConnection configured = (isUnnamed ? borrowed.withUnnamedStatements() : borrowed).with(dialect);
            return address instanceof DatabaseAddress.OfUrl ? configured : configured.in(home);
        };
        try (BorrowedConnection borrowed = source.open()) {
            setup.inspectSettings(borrowed.connection(), dialect);
            long timeMs = dialect.number(borrowed.connection(), "SELECT $now").orElseThrow();
            return new Database(
                    source,
                    isPooled,
                    canListen,
                    dialect,
                    home,
                    DatabaseIdentity.url(borrowed.connection()),
                    timeMs,
                    setup);
        }
    }

    /** On an unsupported database, that is the cause of a failure, rather than the statement that happened to fail. */
    private static void prepareSchema(
            Schema schema, Connection connection, JdbcSettings settings, DatabaseSetup setup) {
        try {
            schema.prepare(connection, settings.createsSchema());
        } catch (UnavailableException e) {
            throw setup.unsupported().isPresent()
                    ? new UnsupportedException(setup.unsupported().get(), e)
                    : e;
        }
    }

    private static Dialect dialect(String product, String prefix, ReadRouting routing) {
        return switch (product.toLowerCase(Locale.ROOT)) {
            case "postgresql" -> new PostgresDialect(prefix, routing);
            case "mariadb", "mysql" -> MySqlDialect.of(prefix, routing);
            default ->
                throw new IllegalArgumentException(
                        "database: " + product + " (expected: PostgreSQL, MariaDB or MySQL)");
        };
    }

    /**
     * Requires READ COMMITTED as the default behind a connection pooler. The engine must not set the isolation level
     * itself, because the pooler would pass the changed connection on to other clients.
     */
    private static void requireReadCommitted(Connection connection, Dialect dialect) throws SQLException {
        String level = dialect.query(connection, "SHOW default_transaction_isolation", row -> row.getString(1))
                .get(0);
        if (!level.equals("read committed")) {
            throw new UnavailableException(
                    "default_transaction_isolation: '" + level
                            + "' behind a connection pooler (expected: 'read committed' for the queue's user, or a direct connection)");
        }
    }
}
