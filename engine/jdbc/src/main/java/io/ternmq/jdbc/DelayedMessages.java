package io.ternmq.jdbc;

import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Lists and reschedules pending delayed messages for operators. Thread-safe. */
public final class DelayedMessages {

    /**
     * The pseudo group id under which {@code tern_once} records the messages that were rescheduled to an earlier time.
     */
    private static final int ADVANCED_GROUP = -1;

    private final Session session;
    private final Dialect dialect;
    private final DatabaseClock clock;

    /**
     * A pending delayed message.
     *
     * @param topic the destination topic
     * @param id the message id
     * @param dueMs the due time in epoch milliseconds, by the database clock
     * @param handle its recall handle
     */
    public record Delayed(String topic, String id, long dueMs, String handle) {}

    DelayedMessages(Session session, Dialect dialect, DatabaseClock clock) {
        this.session = session;
        this.dialect = dialect;
        this.clock = clock;
    }

    /**
     * Lists the next messages in order of due time.
     *
     * @param topic restricts the result to one topic
     * @param id restricts the result to one message id; this scans all pending messages
     */
    public CompletableFuture<List<Delayed>> next(Optional<String> topic, Optional<String> id, int countMax) {
        String select = dialect.sql("SELECT w.seq, p.no, w.due, w.id, t.name FROM tern_waiting w"
                + " JOIN tern_part p ON p.id = w.part JOIN tern_topic t ON t.id = p.topic"
                + " WHERE w.half IS NULL AND w.due > $now" + (topic.isPresent() ? " AND t.name = ?" : "")
                + (id.isPresent() ? " AND w.id = ?" : "") + " ORDER BY w.due, w.seq LIMIT " + countMax);
        return session.submit("listing delayed messages", connection -> {
            try (PreparedStatement statement = connection.prepareStatement(select)) {
                int index = 1;
                for (Optional<String> each : List.of(topic, id)) {
                    if (each.isPresent()) {
                        statement.setString(index++, each.get());
                    }
                }
                List<Delayed> found = new ArrayList<>();
                try (ResultSet rows = statement.executeQuery()) {
                    while (rows.next()) {
                        long dueMs = rows.getLong(3);
                        String name = rows.getString(4);
                        String handle =
                                new JdbcRecallHandle(rows.getLong(1), 0, rows.getInt(2), dueMs, name).toString();
                        found.add(new Delayed(rows.getString(5), name, dueMs, handle));
                    }
                }
                return found;
            }
        });
    }

    /** Returns the message that a recall handle names; empty if it is no longer pending. */
    public CompletableFuture<Optional<Delayed>> find(String handle) {
        JdbcRecallHandle wanted = JdbcRecallHandle.parse(handle);
        return next(Optional.empty(), Optional.of(wanted.id()), Integer.MAX_VALUE)
                .thenApply(found -> found.stream()
                        .filter(one -> JdbcRecallHandle.parse(one.handle()).seq() == wanted.seq())
                        .findFirst());
    }

    /** Counts the pending messages by topic. */
    public CompletableFuture<Map<String, Long>> counts() {
        String select = dialect.sql("SELECT t.name, COUNT(*) FROM tern_waiting w"
                + " JOIN tern_part p ON p.id = w.part JOIN tern_topic t ON t.id = p.topic"
                + " WHERE w.half IS NULL AND w.due > $now GROUP BY t.name");
        return session.submit("counting delayed messages", connection -> {
            try (PreparedStatement statement = connection.prepareStatement(select);
                    ResultSet rows = statement.executeQuery()) {
                Map<String, Long> counts = new TreeMap<>();
                while (rows.next()) {
                    counts.put(rows.getString(1), rows.getLong(2));
                }
                return counts;
            }
        });
    }

    /**
     * Reschedules a message. Its recall handles stay valid.
     *
     * @param dueMs the new due time in epoch milliseconds, by the database clock
     * @return false if it was already delivered or recalled
     */
    public CompletableFuture<Boolean> move(Delayed message, long dueMs) {
        JdbcRecallHandle handle = JdbcRecallHandle.parse(message.handle());
        return session.submit("moving message " + message.id(), connection -> {
            if (dueMs < message.dueMs()) {
                markAdvanced(connection, handle.seq());
            }
            String update = dialect.sql("UPDATE tern_waiting SET due = ? WHERE seq = ? AND id = ? AND half IS NULL");
            try (PreparedStatement statement = connection.prepareStatement(update)) {
                statement.setLong(1, dueMs);
                statement.setLong(2, handle.seq());
                statement.setString(3, handle.id());
                return statement.executeUpdate() == 1;
            }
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
    Optional<Long> deliveredSince(Connection connection, JdbcRecallHandle handle) throws SQLException {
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
