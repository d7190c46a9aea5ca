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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Delayed messages that wait, for operators. Thread-safe. */
public final class DelayedMessages {

    /** Marks of messages that come sooner than their handles say lie among those of effects, for no group either. */
    private static final int SOONER = -1;

    private final Session session;
    private final Dialect dialect;
    private final DatabaseClock clock;

    /**
     * A message that waits.
     *
     * @param topic  where it will be delivered
     * @param id     its name
     * @param dueMs  when, in milliseconds since 1970 by the database's clock
     * @param handle takes it back, as that of its receipt does
     */
    public record Delayed(String topic, String id, long dueMs, String handle) {}

    DelayedMessages(Session session, Dialect dialect, DatabaseClock clock) {
        this.session = session;
        this.dialect = dialect;
        this.clock = clock;
    }

    /**
     * Lists those that are due next.
     *
     * @param topic    only of this topic
     * @param id       only the one with this name, for which all that wait are looked through
     * @param countMax how many at most
     * @return in the order in which they are due
     */
    public CompletableFuture<List<Delayed>> next(Optional<String> topic, Optional<String> id, int countMax) {
        String select = dialect.sql("SELECT w.seq, p.no, w.due, w.id, t.name FROM tern_waiting w"
                + " JOIN tern_part p ON p.id = w.part JOIN tern_topic t ON t.id = p.topic"
                + " WHERE w.half IS NULL AND w.due > $now" + (topic.isPresent() ? " AND t.name = ?" : "")
                + (id.isPresent() ? " AND w.id = ?" : "") + " ORDER BY w.due, w.seq LIMIT " + countMax);
        return session.ask("looking for delayed messages", connection -> {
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
                        String handle = new RecallHandle(rows.getLong(1), 0, rows.getInt(2), dueMs, name).toString();
                        found.add(new Delayed(rows.getString(5), name, dueMs, handle));
                    }
                }
                return found;
            }
        });
    }

    /**
     * Has a message delivered at another time. The handles that it has remain good.
     *
     * @param message as it was listed
     * @param dueMs   when, in milliseconds since 1970 by the database's clock
     * @return false when it waits no longer: it was delivered or taken back
     */
    public CompletableFuture<Boolean> move(Delayed message, long dueMs) {
        RecallHandle handle = RecallHandle.parse(message.handle());
        return session.ask("moving message " + message.id(), connection -> {
            if (dueMs < message.dueMs()) {
                markSooner(connection, handle.seq());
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

    /** Before it is moved, so that nobody finds it gone and takes it for cancelled. */
    private void markSooner(Connection connection, long seq) throws SQLException {
        String insert =
                dialect.insertNew("INSERT INTO tern_once (grp, part, pos, since) VALUES (" + SOONER + ", 0, ?, $now)");
        try (PreparedStatement statement = connection.prepareStatement(insert)) {
            statement.setLong(1, seq);
            int unused = statement.executeUpdate();
        }
    }

    /**
     * From when on a message may have been delivered that waits no longer.
     *
     * @return by the database's clock; nothing when it was taken back before it was due
     */
    Optional<Long> deliveredSince(Connection connection, RecallHandle handle) throws SQLException {
        String select = dialect.sql("SELECT since FROM tern_once WHERE grp = " + SOONER + " AND part = 0 AND pos = ?");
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
