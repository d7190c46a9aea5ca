package io.ternmq.jdbc;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.ReadRouting;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds what weakens or slows down the queue in the setup of its database. None of it prevents a start, because earlier
 * releases ran on such databases. Thread-safe.
 */
final class DatabaseSetup {

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseSetup.class);

    private final ReadRouting routing;
    private final AtomicBoolean hasFailed = new AtomicBoolean();
    private volatile Optional<String> unsupported = Optional.empty();
    private volatile Optional<String> withoutFsync = Optional.empty();

    DatabaseSetup(ReadRouting routing) {
        this.routing = routing;
    }

    /**
     * Is called before the schema is read, and then periodically, because settings and proxies change while the queue
     * runs.
     *
     * @param connection in auto-commit mode
     * @throws SQLException only if the connection is lost
     */
    void inspect(Connection connection, Dialect dialect) throws SQLException {
        tolerating(connection, open -> {
            if (dialect.isMySql()) {
                unsupported = dialect.first(connection, "SELECT VERSION()", row -> row.getString(1))
                        .filter(version -> version.toLowerCase(Locale.ROOT).contains("tidb"))
                        .map(version ->
                                "database: " + version + " (expected: PostgreSQL, MariaDB or MySQL). TiDB is not"
                                        + " supported, because it lacks stored procedures and SKIP LOCKED");
            }
            routing.probe(connection, dialect);
        });
        inspectSettings(connection, dialect);
    }

    /** The part of {@link #inspect} that is cheap enough for every health check. */
    void inspectSettings(Connection connection, Dialect dialect) throws SQLException {
        tolerating(connection, open -> withoutFsync = dialect.settingWithoutFsync(open));
    }

    private void tolerating(Connection connection, Session.Action check) throws SQLException {
        try {
            check.run(connection);
        } catch (SQLException e) {
            if (SqlFailures.endsConnection(e)) {
                throw e;
            }
            if (!hasFailed.getAndSet(true)) {
                LOG.warn("The database's setup could not be checked: {}", e.toString());
            }
        }
    }

    /** Returns what the last inspection has found. */
    List<HealthProblem> problems() {
        List<HealthProblem> found = new ArrayList<>();
        unsupported.ifPresent(why -> found.add(ProblemKind.DATABASE_UNSUPPORTED.at("", why)));
        withoutFsync.ifPresent(setting -> found.add(
                ProblemKind.DATABASE_WITHOUT_FSYNC.at("", "the database does not fsync its commits: " + setting)));
        if (routing.isSplit()) {
            found.add(ProblemKind.READS_SPLIT.at("", "a proxy in front of the database sends reads to a standby"));
        }
        return found;
    }

    /** For the start, because an application may never read the list of problems. */
    void logWarnings() {
        problems().forEach(problem -> LOG.warn("{}", problem.text()));
    }

    /** Says why the database is not supported, if it is known not to be. */
    Optional<String> unsupported() {
        return unsupported;
    }
}
