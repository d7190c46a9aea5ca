package io.ternmq.jdbc;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.problem.HealthRules;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.admin.problem.ProblemList;
import io.ternmq.jdbc.sql.BackgroundFailures;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.runtime.message.Awaiting;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Checks the queue's health by querying the database. Thread-safe.
 *
 * @param writing the session that stores messages
 * @param querying the session that checkpoints group progress
 */
record DatabaseHealth(
        Session writing,
        Session querying,
        Dialect dialect,
        JdbcTopics topics,
        BackgroundFailures failures,
        DatabaseSetup setup,
        List<Session.Work<List<HealthProblem>>> sources,
        ProblemList problems) {
    private static final String SOURCE = "database";

    /**
     * A delayed message is reported as late if it is overdue by this much. Due messages normally reach the log within
     * milliseconds.
     */
    private static final Duration LATE = Duration.ofMinutes(1);

    /**
     * The health check reports a problem if no log table has been free for this long. Truncating the oldest table may
     * have to wait for a backup that is reading it.
     */
    private static final Duration RETENTION_GRACE = Duration.ofHours(1);

    /** The queue is down if the database is unreachable or read-only. */
    CompletableFuture<Health> check() {
        return writing.submit("storing messages", this::write)
                .thenCompose(written -> querying.submit("checking the queue's health", this::inspect))
                .exceptionally(failure -> List.of(ProblemKind.UNAVAILABLE.at(
                        "", String.valueOf(Awaiting.cause(failure).getMessage()))))
                .thenApply(found -> {
                    problems.report(SOURCE, found);
                    return HealthRules.health(problems.current());
                });
    }

    /**
     * Tests whether the database is writable. The update changes nothing, but a read-only database still rejects it.
     */
    private boolean write(Connection connection) throws SQLException {
        return dialect.update(connection, "UPDATE tern_chore SET until = until WHERE name = 'health'") == 0;
    }

    private List<HealthProblem> inspect(Connection connection) throws SQLException {
        topics.restoreIfEmptied(connection);
        setup.inspectSettings(connection, dialect);
        List<HealthProblem> found = new ArrayList<>();
        failures.recent().ifPresent(failure -> found.add(ProblemKind.TASK_FAILED.at("", failure)));
        String late = "SELECT $now - min(w.due) FROM tern_waiting w JOIN tern_part p ON p.id = w.part"
                + " WHERE w.half IS NULL AND w.due < $now - " + LATE.toMillis();
        long lateMs = dialect.number(connection, late).orElse(0L);
        if (lateMs > 0) {
            found.add(ProblemKind.DELIVERY_LATE.at(
                    "", "late: delayed and transactional messages have been due for " + lateMs / 1_000 + " s"));
        }
        String full = "SELECT $now - max(began) FROM tern_logs HAVING count(*) >= " + Dialect.LOG_TABLES;
        if (dialect.number(connection, full).orElse(0L) > RETENTION_GRACE.toMillis()) {
            found.add(ProblemKind.RETENTION_BLOCKED.at(
                    "", "old messages: not deleted although all log tables are in use"));
        }
        for (Session.Work<List<HealthProblem>> source : sources) {
            found.addAll(source.run(connection));
        }
        return found;
    }
}
