package io.ternmq.jdbc.send;

import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.Statements;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Reschedules pending delayed messages for operators. Thread-safe. */
public final class DelayedMessages {

    /**
     * The pseudo group id under which {@code tern_once} records the messages that were rescheduled to an earlier time.
     */
    private static final int ADVANCED_GROUP = -1;

    private final Session session;
    private final Dialect dialect;
    private final DatabaseClock clock;

    public DelayedMessages(Session session, Dialect dialect, DatabaseClock clock) {
        this.session = session;
        this.dialect = dialect;
        this.clock = clock;
    }

    /**
     * Reschedules a message. Its recall handles stay valid.
     *
     * @param seq its key in {@code tern_waiting}
     * @param fromMs its current due time
     * @param dueMs the new due time in epoch milliseconds, by the database clock
     * @return false if it was already delivered or recalled
     */
    public CompletableFuture<Boolean> move(long seq, String id, long fromMs, long dueMs) {
        return session.submit("moving message " + id, connection -> {
            if (dueMs < fromMs) {
                markAdvanced(connection, seq);
            }
            String update = dialect.sql("UPDATE tern_waiting SET due = ? WHERE seq = ? AND id = ? AND half IS NULL");
            return Statements.update(connection, update, dueMs, seq, id) == 1;
        });
    }

    /**
     * Records that a message was rescheduled to an earlier time. This must precede the update of the due time.
     * Otherwise a recall could find the row gone before the original due time, and report the delivered message as
     * cancelled.
     */
    private void markAdvanced(Connection connection, long seq) throws SQLException {
        String insert = dialect.insertIgnore(
                "INSERT INTO tern_once (grp, part, pos, since) VALUES (" + ADVANCED_GROUP + ", 0, ?, $now)");
        try (PreparedStatement statement = connection.prepareStatement(insert)) {
            statement.setLong(1, seq);
            int unused = statement.executeUpdate();
        }
    }

    /**
     * For a message that is no longer pending, returns the earliest database time at which it may have been delivered.
     * Empty if the message cannot have been due yet, which means that it was recalled.
     */
    public Optional<Long> deliveredSince(Connection connection, JdbcRecallHandle handle) throws SQLException {
        String select =
                dialect.sql("SELECT since FROM tern_once WHERE grp = " + ADVANCED_GROUP + " AND part = 0 AND pos = ?");
        try (PreparedStatement statement = connection.prepareStatement(select)) {
            statement.setLong(1, handle.seq());
            try (ResultSet row = statement.executeQuery()) {
                if (row.next()) {
                    return Optional.of(Math.min(row.getLong(1), handle.dueMs()));
                }
            }
        }
        return clock.nowMs() >= handle.dueMs() ? Optional.of(handle.dueMs()) : Optional.empty();
    }
}
