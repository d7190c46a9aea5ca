package io.ternmq.jdbc.sql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the queue's reads on the primary, behind a proxy that would send them to a standby. The engine must read its
 * own writes, which a standby may not have yet.
 *
 * <p>Pgpool-II obeys a comment, which costs nothing. Other proxies keep a transaction on the primary once it has locked
 * something. That costs three more round trips for each read, so it is used only after {@link #probe} has seen a read
 * reach another server. Thread-safe.
 */
public final class ReadRouting {

    private static final Logger LOG = LoggerFactory.getLogger(ReadRouting.class);

    static final String PGPOOL_HINT = "/*NO LOAD BALANCE*/ ";

    /** A proxy may send only a share of the reads to a standby. */
    private static final int PROBE_READS = 16;

    private volatile boolean isSplit;

    /** Returns whether reads have been seen to reach a standby. They then run in transactions from then on. */
    public boolean isSplit() {
        return isSplit;
    }

    /** @param connection in auto-commit mode */
    public void probe(Connection connection, Dialect dialect) throws SQLException {
        if (isSplit) {
            return;
        }
        String select = dialect.isMySql()
                ? "SELECT CONCAT(@@hostname, ':', @@port, ' with the server_id ', @@server_id)"
                : PGPOOL_HINT + "SELECT 'started at ' || pg_postmaster_start_time()";
        String primary = inTransaction(connection, open -> text(open, select));
        for (int i = 0; i < PROBE_READS && !isSplit; i++) {
            String reached = text(connection, select);
            if (!reached.equals(primary)) {
                isSplit = true;
                LOG.info("A read has reached the server {} instead of the primary, the server {}", reached, primary);
            }
        }
    }

    <T> T onPrimary(Connection connection, Session.Work<T> read) throws SQLException {
        if (!isSplit) {
            return read.run(connection);
        }
        return connection.getAutoCommit() ? inTransaction(connection, read) : afterLocking(connection, read);
    }

    /** Starts the transaction with a statement, because some proxies still split reads when only auto-commit is off. */
    private static <T> T inTransaction(Connection connection, Session.Work<T> read) throws SQLException {
        execute(connection, "START TRANSACTION");
        T result;
        try {
            result = afterLocking(connection, read);
        } catch (SQLException | RuntimeException e) {
            try {
                execute(connection, "ROLLBACK");
            } catch (SQLException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
        execute(connection, "COMMIT");
        return result;
    }

    private static <T> T afterLocking(Connection connection, Session.Work<T> read) throws SQLException {
        execute(connection, "SELECT 1 FOR UPDATE");
        return read.run(connection);
    }

    private static void execute(Connection connection, String text) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(text);
        }
    }

    private static String text(Connection connection, String select) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(select)) {
            return row.next() ? String.valueOf(row.getString(1)) : "";
        }
    }
}
