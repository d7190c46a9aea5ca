package io.ternmq.jdbc.schema;

import io.ternmq.UnavailableException;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.SqlFailures;
import io.ternmq.jdbc.sql.SqlTransaction;
import io.ternmq.jdbc.state.ProcessIds;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates or upgrades the schema, or reports what is missing. Leaves no session state on its connection. */
public final class Schema {

    private static final Logger LOG = LoggerFactory.getLogger(Schema.class);

    /** The key of PostgreSQL's advisory lock: 'tern' in ASCII. */
    private static final long LOCK = 0x7465726eL;

    /**
     * How long to wait for the advisory lock. This is shorter than the network timeout of the engine's connections, so
     * that the resulting error names the lock as the cause.
     */
    private static final int LOCK_SECONDS = 25;

    /** How long ALTER TABLE waits for open transactions. Meanwhile, every process's reads of that table wait too. */
    private static final int ALTER_SECONDS = 2;

    private static final int ATTEMPTS_MAX = 5;

    /** MySQL and MariaDB error codes. */
    private static final int PROCEDURE_EXISTS = 1304;

    static final int PROCEDURE_MISSING = 1305;
    private static final int COLUMN_EXISTS = 1060;

    private final Dialect dialect;
    private final String prefix;
    private final boolean isPostgres;

    /**
     * The version whose tables and routines the user can use.
     *
     * @param obstacle why that is not the recorded version; empty if it is
     */
    private record Usable(int version, String obstacle) {}

    public Schema(Dialect dialect, String prefix) {
        this.dialect = dialect;
        this.prefix = prefix;
        this.isPostgres = !dialect.isMySql();
    }

    /**
     * Makes sure that the schema is current. It changes nothing while an unsupported process uses the tables.
     *
     * @param connection in auto-commit mode
     * @param creates whether to create what is missing
     * @throws UnavailableException if the schema stays missing or old, if such a process runs, or if the database
     *     cannot be reached
     */
    public void prepare(Connection connection, boolean creates) {
        try {
            new InitialRows(dialect).restoreAtStart(connection);
            int recorded = version(connection);
            if (recorded > 0) {
                ProcessIds.requireAllSupported(connection, dialect, recorded == 1 ? "tern_process" : "$present");
            }
            Usable usable = usable(connection, recorded);
            if (usable.version() < SchemaScripts.REQUIRED && creates) {
                usable = upgrade(connection, usable);
            }
            if (usable.version() < SchemaScripts.REQUIRED) {
                throw new UnavailableException("schema: version " + usable.version() + " of the tables '" + prefix
                        + "…' (expected: " + SchemaScripts.REQUIRED + "). " + usable.obstacle()
                        + "Run the script that this prints: " + printCommand(usable.version()));
            }
        } catch (SQLException e) {
            throw SqlFailures.of("the tables '" + prefix + "…' could not be prepared", e);
        }
    }

    String printCommand(int version) {
        return "java -jar ternmq-jdbc.jar schema " + dialect.family() + " --prefix " + prefix
                + (version == 0 ? "" : " --from " + version);
    }

    /** A MySQL database lacks its procedures if it was restored from a dump made without {@code --routines}. */
    private Usable usable(Connection connection, int recorded) throws SQLException {
        if (isPostgres || recorded < 2) {
            return new Usable(recorded, "");
        }
        int usable = 1;
        try {
            call(connection, "tern_append_#(0, '', '[]', '')", "tern_move_#(0, '', '[]', 0)");
            usable = 2;
            if (recorded > 2) {
                call(
                        connection,
                        "tern_append_unique_#(0, '', '[]', '')",
                        "tern_put_and_send('', '', 0, 0, '', 0, '', 0, '', '')");
            }
            return new Usable(recorded, "");
        } catch (SQLException e) {
            if (e.getErrorCode() != PROCEDURE_MISSING && !SqlFailures.isForbidden(e)) {
                throw e;
            }
            return new Usable(
                    usable,
                    "Its stored procedures must exist, and the user needs the EXECUTE privilege on them: "
                            + e.getMessage() + ". ");
        }
    }

    private int version(Connection connection) throws SQLException {
        try {
            return dialect.number(connection, "SELECT max(number) FROM tern_version")
                    .orElseThrow()
                    .intValue();
        } catch (SQLException e) {
            if (SqlFailures.isMissingTable(e)) {
                return 0;
            }
            throw e;
        }
    }

    /**
     * Calls the stored procedures with empty input, which also checks the EXECUTE privilege.
     *
     * @param calls {@code #} stands for the number of each log table
     */
    private void call(Connection connection, String... calls) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String call : calls) {
                for (int log = 0; log < (call.contains("#") ? Dialect.LOG_TABLES : 1); log++) {
                    statement.execute(dialect.sql("CALL " + call.replace("#", Integer.toString(log))));
                }
            }
        }
    }

    /** Runs the newest script, which can be repeated, on a schema of the required version. */
    void installNewest(Connection connection) throws SQLException {
        if (!isPostgres) {
            installNewestOnMySql(connection);
            return;
        }
        boolean _ = SqlTransaction.run(connection, open -> {
            try (Statement statement = open.createStatement()) {
                lock(statement);
                statement.execute("SET LOCAL lock_timeout = '" + ALTER_SECONDS + "s'");
                for (String text : SchemaScripts.statements(dialect.family(), SchemaScripts.NEWEST, prefix)) {
                    statement.execute(text);
                }
                return true;
            }
        });
        LOG.info("Created version {} of the schema '{}…'", SchemaScripts.NEWEST, prefix);
    }

    private void installNewestOnMySql(Connection connection) throws SQLException {
        long before =
                dialect.number(connection, "SELECT @@SESSION.lock_wait_timeout").orElseThrow();
        dialect.update(connection, "SET SESSION lock_wait_timeout = " + ALTER_SECONDS);
        try {
            upgradeMySql(connection, SchemaScripts.REQUIRED, SchemaScripts.NEWEST);
        } finally {
            dialect.update(connection, "SET SESSION lock_wait_timeout = " + before);
        }
    }

    /** Returns what could be reached with the user's privileges. */
    private Usable upgrade(Connection connection, Usable from) throws SQLException {
        String denial = "";
        try {
            if (isPostgres) {
                upgradePostgres(connection);
            } else {
                // Missing procedures come back in the version that the tables have.
                upgradeMySql(
                        connection,
                        from.version(),
                        Math.clamp(version(connection), SchemaScripts.REQUIRED, SchemaScripts.NEWEST));
            }
        } catch (SQLException e) {
            if (!SqlFailures.isForbidden(e)) {
                throw e;
            }
            denial = "The user may not create what is missing: " + e.getMessage() + ". ";
        }
        Usable reached = usable(connection, version(connection));
        return reached.obstacle().isEmpty() ? new Usable(reached.version(), denial) : reached;
    }

    /**
     * Upgrades in one transaction, under an advisory lock that is released when the transaction ends. This also works
     * behind a connection pooler in transaction mode.
     */
    private void upgradePostgres(Connection connection) throws SQLException {
        int from = SqlTransaction.run(connection, this::runPostgresScripts);
        if (from < SchemaScripts.REQUIRED) {
            LOG.info("Created version {} of the schema '{}…'", SchemaScripts.REQUIRED, prefix);
        }
    }

    /** Returns the version before the upgrade. */
    private int runPostgresScripts(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            lock(statement);
            int from = versionInTransaction(connection);
            for (int next = from + 1; next <= SchemaScripts.REQUIRED; next++) {
                for (String text : SchemaScripts.statements(dialect.family(), next, prefix)) {
                    statement.execute(text);
                }
            }
            return from;
        }
    }

    /**
     * Reads the table instead of asking {@code to_regclass} first. That function takes no lock, so it may answer from a
     * cache that predates the commit of the advisory lock's previous holder.
     */
    private int versionInTransaction(Connection connection) throws SQLException {
        Savepoint before = connection.setSavepoint();
        int version = version(connection);
        connection.rollback(before); // a missing table has aborted the transaction
        return version;
    }

    private static void lock(Statement statement) throws SQLException {
        statement.execute("SET LOCAL lock_timeout = '" + LOCK_SECONDS + "s'");
        try {
            statement.execute("SELECT pg_advisory_xact_lock(" + LOCK + ")");
        } catch (SQLException e) {
            if (!SqlFailures.isLocked(e)) {
                throw e;
            }
            throw new SQLException(
                    "another session has held the advisory lock " + LOCK + " for " + LOCK_SECONDS
                            + " s; pg_locks shows which",
                    e.getSQLState(),
                    e);
        }
    }

    /**
     * Takes no lock: {@code GET_LOCK} is session state, and Percona XtraDB Cluster rejects it. Every statement is idempotent instead, so
     * processes that start together all run the whole script.
     */
    private void upgradeMySql(Connection connection, int from, int to) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (int next = from + 1; next <= to; next++) {
                for (String text : SchemaScripts.statements(dialect.family(), next, prefix)) {
                    // Skip the only procedure of version 1. The engine does not need it, and version 2 replaces it.
                    boolean isReplaced = next == 1 && text.contains("CREATE PROCEDURE");
                    if (!isReplaced) {
                        runIdempotent(statement, text);
                    }
                }
                LOG.info("Created version {} of the schema '{}…'", next, prefix);
            }
        }
    }

    private static void runIdempotent(Statement statement, String text) throws SQLException {
        for (int attempt = 1; ; attempt++) {
            try {
                statement.execute(text);
                return;
            } catch (SQLException e) {
                if (e.getErrorCode() == PROCEDURE_EXISTS || e.getErrorCode() == COLUMN_EXISTS) {
                    return;
                }
                if (!SqlFailures.isRetryable(e) || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }
}
