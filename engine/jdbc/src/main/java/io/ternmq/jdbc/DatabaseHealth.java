package io.ternmq.jdbc;

import io.ternmq.Health;
import io.ternmq.jdbc.sql.BackgroundFailures;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Tells how a queue is, by asking its database. Thread-safe. */
final class DatabaseHealth {

    /** Messages are moved to the log within milliseconds. */
    private static final Duration LATE = Duration.ofMinutes(1);

    /** Emptying a table may wait for a backup that reads it. */
    private static final Duration KEPT_LONGER = Duration.ofHours(1);

    private final Session writing;
    private final Session asking;
    private final Dialect dialect;
    private final BackgroundFailures failures;

    /**
     * @param writing stores messages
     * @param asking  notes how groups stand
     * @param dialect of the database
     */
    DatabaseHealth(Session writing, Session asking, Dialect dialect, BackgroundFailures failures) {
        this.failures = failures;
        this.writing = writing;
        this.asking = asking;
        this.dialect = dialect;
    }

    /** @return fails where the database does not answer, or takes nothing: the queue is down then */
    CompletableFuture<Health> ask() {
        return writing.ask("storing messages", this::write)
                .thenCompose(written -> asking.ask("looking how the queue is", this::look));
    }

    /** Changes nothing; a read-only database refuses it all the same. */
    private boolean write(Connection connection) throws SQLException {
        String update = dialect.sql("UPDATE tern_chore SET until = until WHERE name = 'health'");
        try (PreparedStatement statement = connection.prepareStatement(update)) {
            return statement.executeUpdate() == 0;
        }
    }

    private Health look(Connection connection) throws SQLException {
        List<String> reasons = new ArrayList<>();
        failures.recent().ifPresent(reasons::add);
        long lateMs = number(
                connection,
                "SELECT $now - min(w.due) FROM tern_waiting w JOIN tern_part p ON p.id = w.part"
                        + " WHERE w.half IS NULL AND w.due < $now - " + LATE.toMillis());
        if (lateMs > 0) {
            reasons.add("late: delayed messages, and those of transactions, have been due for " + lateMs / 1_000
                    + " s; a process that has the queue open moves them, and its log says why it does not");
        }
        long fullMs =
                number(connection, "SELECT $now - max(began) FROM tern_logs HAVING count(*) >= " + Dialect.LOG_TABLES);
        if (fullMs > KEPT_LONGER.toMillis()) {
            reasons.add(
                    "old messages: not deleted, though all log tables are in use; the log of the processes that have"
                            + " the queue open says why");
        }
        return Health.degradedBy(reasons);
    }

    /** @return 0 for none */
    private long number(Connection connection, String select) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(dialect.sql(select));
                ResultSet row = statement.executeQuery()) {
            return row.next() ? row.getLong(1) : 0;
        }
    }
}
