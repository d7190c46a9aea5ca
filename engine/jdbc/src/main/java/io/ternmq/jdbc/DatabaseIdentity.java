package io.ternmq.jdbc;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.DruidConnections;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.SqlTransaction;
import io.ternmq.runtime.message.Awaiting;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells whether an application's connection leads to the queue's database. The tables cannot tell, because a tenant's
 * database may be a copy of that one. Thread-safe.
 */
final class DatabaseIdentity {

    /** Connections with further URLs are checked each time. */
    private static final int KNOWN_URLS_MAX = 1_024;

    private static final String OPERATION = "identifying the queue's database";
    private static final int FUNCTION_MISSING = 1305;

    private final Session session;
    private final Dialect dialect;
    private final Set<String> knownUrls = ConcurrentHashMap.newKeySet();

    DatabaseIdentity(Session session, Dialect dialect, String url) {
        this.session = session;
        this.dialect = dialect;
        remember(url);
    }

    static String url(Connection connection) throws SQLException {
        return Objects.requireNonNullElse(connection.getMetaData().getURL(), "");
    }

    private void remember(String url) {
        if (!url.isEmpty() && knownUrls.size() < KNOWN_URLS_MAX) {
            knownUrls.add(url);
        }
    }

    /** Returns how the connection's database differs from the queue's, or empty if they are the same. */
    Optional<String> mismatch(Connection joined) throws SQLException {
        Connection connection = DruidConnections.unwrap(joined);
        String url = url(connection);
        if (knownUrls.contains(url)) {
            return Optional.empty();
        }
        // Read anew, because it changes at a restart or failover; in a transaction, so that a proxy asks the primary.
        String own = Awaiting.get(session.submit(OPERATION, open -> SqlTransaction.run(open, this::describe)));
        String product = connection.getMetaData().getDatabaseProductName();
        boolean isSameFamily = product.matches(dialect.isMySql() ? "(?i)mysql|mariadb" : "(?i)postgresql");
        String given = isSameFamily ? describe(connection) : product;
        if (!given.equals(own)) {
            return Optional.of("it leads to " + given + ", but the queue is in " + own);
        }
        if (dialect.isMySql() && !sharesCounter(connection)) {
            return Optional.of(
                    "it leads to " + given + ", but the queue is in another server of the same name and port");
        }
        remember(url);
        return Optional.empty();
    }

    /**
     * Tells MySQL servers apart that have the same host name and port, as pods in two namespaces do. Their ids cannot,
     * because a copied volume keeps them. But {@code UUID_SHORT()} counts up from a value that depends on the server's
     * start, so only on the same server does the connection get a number between two of the queue's.
     */
    private boolean sharesCounter(Connection connection) throws SQLException {
        Optional<BigDecimal> before = ownCount();
        if (before.isEmpty()) {
            return true;
        }
        BigDecimal given = count(connection).orElse(BigDecimal.ZERO);
        return before.get().compareTo(given) < 0 && given.compareTo(ownCount().orElse(BigDecimal.ZERO)) < 0;
    }

    private Optional<BigDecimal> ownCount() {
        return Awaiting.get(session.submit(OPERATION, open -> SqlTransaction.run(open, this::count)));
    }

    /** Empty on a server that only imitates MySQL, as TiDB does. */
    private Optional<BigDecimal> count(Connection connection) throws SQLException {
        try {
            return dialect.first(connection, "SELECT UUID_SHORT()", row -> row.getBigDecimal(1));
        } catch (SQLException e) {
            if (e.getErrorCode() == FUNCTION_MISSING) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** A transaction of MySQL spans all databases of its server, and one of PostgreSQL only one. */
    private String describe(Connection connection) throws SQLException {
        String select = dialect.isMySql()
                ? "SELECT CONCAT('the server ', @@hostname, ':', @@port)"
                : "SELECT 'the database ' || current_database() || ' of the server started at '"
                        + " || to_char(pg_postmaster_start_time() AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS.US')";
        return dialect.query(connection, select, row -> row.getString(1)).get(0);
    }
}
