package io.ternmq.jdbc.send;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.protocol.message.PropertyNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Reschedules pending delayed messages for operators. Thread-safe. */
public final class DelayedMessages {

    /**
     * The pseudo group id under which {@code tern_once} records the messages that were rescheduled to an earlier time.
     */
    private static final int ADVANCED_GROUP = -1;

    /** The pseudo group id of the rows that lead from a rescheduled message's id and former due time to its key. */
    private static final int MOVED_GROUP = -2;

    /** The tolerated drift of the estimated database time, from reserving a recall handle until sending the message. */
    private static final long CLOCK_DRIFT_MS = 5_000;

    private final Session session;
    private final Dialect dialect;

    public DelayedMessages(Session session, Dialect dialect) {
        this.session = session;
        this.dialect = dialect;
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
            markMoved(connection, seq, formerTime(id, fromMs), Math.max(fromMs, dueMs));
            JobRows.keepKey(dialect, connection, seq, dueMs);
            String update = "UPDATE tern_waiting SET due = ? WHERE seq = ? AND id = ? AND half IS NULL";
            return dialect.update(connection, update, dueMs, seq, id) == 1;
        });
    }

    /**
     * Records that a message was rescheduled to an earlier time. Call this before updating the due time. Without the
     * record, a recall that finds the row gone before the original due time would report the delivered message as
     * cancelled.
     */
    private void markAdvanced(Connection connection, long seq) throws SQLException {
        String insert = "INSERT INTO tern_once (grp, part, pos, since) VALUES (?, 0, ?, $now)";
        dialect.insertIfAbsent(connection, insert, ADVANCED_GROUP, seq);
    }

    /** @param untilMs retention keeps the message's marks at least until then */
    private void markMoved(Connection connection, long seq, int formerTime, long untilMs) throws SQLException {
        dialect.insertIfAbsent(
                connection,
                "INSERT INTO tern_once (grp, part, pos, since) VALUES (?, ?, ?, ?)",
                MOVED_GROUP,
                formerTime,
                seq,
                untilMs);
        dialect.update(
                connection,
                "UPDATE tern_once SET since = GREATEST(since, ?) WHERE grp = ? AND pos = ?",
                untilMs,
                MOVED_GROUP,
                seq);
    }

    /** Negative, so that it is no partition's id. */
    private static int formerTime(String id, long dueMs) {
        return (id + ' ' + dueMs / CLOCK_DRIFT_MS).hashCode() | Integer.MIN_VALUE;
    }

    /** Adds the row's key to a handle that was reserved before the send, if the message waits or was rescheduled. */
    public JdbcRecallHandle locate(Connection connection, String topic, JdbcRecallHandle reserved) throws SQLException {
        long dueMs = reserved.dueMs();
        String id = reserved.id();
        String waiting =
                "SELECT w.seq FROM tern_waiting w WHERE w.due BETWEEN ? AND ? AND w.id = ? AND ? = (SELECT t.name"
                        + " FROM tern_part p JOIN tern_topic t ON t.id = p.topic WHERE p.id = w.part) ORDER BY ABS(w.due - ?)";
        Optional<Long> seq =
                dialect.number(connection, waiting, dueMs - CLOCK_DRIFT_MS, dueMs + CLOCK_DRIFT_MS, id, topic, dueMs);
        if (seq.isEmpty()) {
            String moved = "SELECT o.pos FROM tern_once o LEFT JOIN tern_waiting w ON w.seq = o.pos"
                    + " WHERE o.grp = ? AND o.part IN (?, ?, ?) AND (w.id = ? OR w.id IS NULL) ORDER BY w.id IS NULL";
            seq = dialect.number(
                    connection,
                    moved,
                    MOVED_GROUP,
                    formerTime(id, dueMs - CLOCK_DRIFT_MS),
                    formerTime(id, dueMs),
                    formerTime(id, dueMs + CLOCK_DRIFT_MS),
                    id);
        }
        return seq.map(found -> new JdbcRecallHandle(found, 0, -1, dueMs, id)).orElse(reserved);
    }

    /** Returns the handle of a pending message that {@code tern copy} has made of the one which a handle names. */
    public Optional<JdbcRecallHandle> locateCopy(Connection connection, String topic, JdbcRecallHandle original)
            throws SQLException {
        String select = "SELECT w.seq, w.due FROM tern_waiting w WHERE w.due BETWEEN ? AND ? AND w.id = ?"
                + " AND w.half IS NULL AND w.props LIKE ? AND ? = (SELECT t.name FROM tern_part p"
                + " JOIN tern_topic t ON t.id = p.topic WHERE p.id = w.part) ORDER BY ABS(w.due - ?)";
        long dueMs = original.dueMs();
        return dialect
                .query(
                        connection,
                        select,
                        row -> new JdbcRecallHandle(row.getLong(1), 0, -1, row.getLong(2), original.id()),
                        dueMs - CLOCK_DRIFT_MS,
                        dueMs + CLOCK_DRIFT_MS,
                        original.id(),
                        "%\"" + PropertyNames.COPIED_FROM + "\"%",
                        topic,
                        dueMs)
                .stream()
                .findFirst();
    }

    /** For a message that is no longer pending, returns the earliest database time at which it may have been delivered. */
    public long deliveredSinceMs(Connection connection, JdbcRecallHandle handle) throws SQLException {
        String select = "SELECT since FROM tern_once WHERE grp = ? AND part = 0 AND pos = ?";
        return dialect.number(connection, select, ADVANCED_GROUP, handle.seq())
                .map(advancedMs -> Math.min(advancedMs, handle.dueMs()))
                .orElse(handle.dueMs());
    }
}
