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
import io.ternmq.jdbc.state.ProcessIds;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * A database that has passed the startup checks and has the schema.
 *
 * @param source opens connections that are configured for the engine
 * @param isPooled whether the connections come from a pool, in which case idle connections are returned to it
 * @param dialect the SQL dialect for the database product and the schema version
 * @param schema where the tables are
 * @param url the URL that the driver reports
 * @param timeMs the time on the database's clock at startup
 * @param setup what the startup checks have found
 * @param hidden the reason why some stored data is not visible, if any; see {@link Schema#hidden}
 */
record Database(
        BorrowedConnection.Source source,
        boolean isPooled,
        Dialect dialect,
        QueueSchema schema,
        String url,
        long timeMs,
        DatabaseSetup setup,
        Optional<String> hidden,
        List<String> olderProcesses) {

    private static final int NEWEST = Integer.MAX_VALUE;

    /** Checks the setup, and creates or upgrades the schema if the settings allow it. */
    static Database open(DatabaseAddress address, JdbcSettings settings) throws SQLException {
        if (address instanceof DatabaseAddress.OfUrl) {
            return prepare(address, settings);
        }
        // A lazy DataSource may need locks that this thread holds, such as those of a starting Spring context.
        address.connect(false).close();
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
        boolean needsMultiQueries;
        Optional<String> hidden;
        QueueSchema home;
        ReadRouting routing = new ReadRouting();
        DatabaseSetup setup = new DatabaseSetup(routing);
        try (BorrowedConnection borrowed =
                BorrowedConnection.of(address.connect(false)).withUnnamedStatements()) {
            Connection connection = borrowed.connection();
            isPooled = address.checkPool(connection);
            String product = connection.getMetaData().getDatabaseProductName();
            Dialect newest = dialect(product, settings.prefix(), NEWEST, routing);
            setup.inspect(connection, newest);
            newest.checkServer(connection);
            boolean isBehindPooler = PostgresDriver.isBehindPooler(connection);
            if (isBehindPooler) {
                requireReadCommitted(connection, newest);
            }
            isUnnamed = isBehindPooler && !connection.getMetaData().getURL().contains("prepareThreshold=");
            borrowed.with(newest);
            Schema schema = new Schema(newest, settings.prefix());
            int version = prepareSchema(schema, connection, settings, setup);
            hidden = schema.hidden();
            dialect = dialect(product, settings.prefix(), version, routing);
            needsMultiQueries = dialect.isMySql() && version == 1;
            home = QueueSchema.of(connection, dialect);
        }
        BorrowedConnection.Source source = () -> {
            BorrowedConnection borrowed = BorrowedConnection.of(address.connect(needsMultiQueries));
            BorrowedConnection configured = (isUnnamed ? borrowed.withUnnamedStatements() : borrowed).with(dialect);
            return address instanceof DatabaseAddress.OfUrl ? configured : configured.in(home);
        };
        try (BorrowedConnection borrowed = source.open()) {
            setup.inspectSettings(borrowed.connection(), dialect);
            long timeMs = dialect.number(borrowed.connection(), "SELECT $now").orElseThrow();
            return new Database(
                    source,
                    isPooled,
                    dialect,
                    home,
                    DatabaseIdentity.url(borrowed.connection()),
                    timeMs,
                    setup,
                    hidden,
                    ProcessIds.beforeRelease4(borrowed.connection(), dialect));
        }
    }

    /** On an unsupported database, that is the cause of a failure, rather than the statement that happened to fail. */
    private static int prepareSchema(Schema schema, Connection connection, JdbcSettings settings, DatabaseSetup setup) {
        try {
            return schema.prepare(connection, settings.createsSchema());
        } catch (UnavailableException e) {
            throw setup.unsupported().isPresent()
                    ? new UnsupportedException(setup.unsupported().get(), e)
                    : e;
        }
    }

    void requireNothingHidden() {
        if (hidden.isPresent()) {
            throw new UnavailableException(hidden.get());
        }
    }

    private static Dialect dialect(String product, String prefix, int version, ReadRouting routing) {
        return switch (product.toLowerCase(Locale.ROOT)) {
            case "postgresql" -> new PostgresDialect(prefix, version, routing);
            case "mariadb", "mysql" -> MySqlDialect.of(prefix, version, routing);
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
