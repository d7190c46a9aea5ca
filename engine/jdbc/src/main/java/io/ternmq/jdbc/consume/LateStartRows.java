package io.ternmq.jdbc.consume;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.state.EntryRows;
import io.ternmq.jdbc.topic.DiscardRows;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopic;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers the partitions whose first group started behind their first message, so that its offset does not pass for
 * a delivery. Each has an entry under its id, with its end offset at that time.
 * Runs on the thread that holds the connection.
 */
public record LateStartRows(Dialect dialect) {
    private static final String SPACE = "late-start";

    /** Call before a new group commits the offsets at which it starts. */
    void add(Connection connection, JdbcTopic topic) throws SQLException {
        if (!new DiscardRows(dialect).committed(connection, topic.id()).isEmpty()) {
            return;
        }
        for (JdbcPartition part : topic.parts()) {
            long end = part.end(connection, dialect);
            if (end > part.begin()) {
                new EntryRows(dialect)
                        .update(connection, SPACE, Integer.toString(part.id()), old -> Optional.of(Long.toString(end)));
            }
        }
    }

    /** Call when a group's offset is at the partition's first message. */
    public void remove(Connection connection, int part) throws SQLException {
        String delete = "DELETE FROM tern_entry WHERE space = ? AND name = ?";
        dialect.update(connection, delete, SPACE, Integer.toString(part));
    }

    /** Returns the offset before which no group has started, by the ids of the partitions {@code p} that match. */
    public Map<Integer, Long> read(Connection connection, String condition) throws SQLException {
        return dialect.map(
                connection,
                "SELECT p.id, e.value FROM tern_part p JOIN tern_entry e ON e.space = '" + SPACE
                        + "' AND e.name = concat(p.id) WHERE " + condition,
                row -> Map.entry(row.getInt(1), Long.valueOf(new String(row.getBytes(2), UTF_8))));
    }

    /** Deletes the entries whose messages are gone. */
    public void deleteUnused(Connection connection) throws SQLException {
        var entries = new EntryRows(dialect);
        Map<String, Long> versions = entries.versions(connection, SPACE);
        if (versions.isEmpty()) {
            return;
        }
        Map<Integer, Long> ends = read(connection, "1 = 1");
        Map<Integer, Long> begins = dialect.map(
                connection,
                "SELECT p.id, " + JdbcPartition.BEGIN + " FROM tern_part p",
                row -> Map.entry(row.getInt(1), row.getLong(2)));
        for (Map.Entry<String, Long> entry : versions.entrySet()) {
            int part = Integer.parseInt(entry.getKey());
            if (begins.getOrDefault(part, Long.MAX_VALUE) >= ends.getOrDefault(part, 0L)) {
                entries.delete(connection, SPACE, entry.getKey(), entry.getValue());
            }
        }
    }
}
