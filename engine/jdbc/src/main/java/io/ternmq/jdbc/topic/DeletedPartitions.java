package io.ternmq.jdbc.topic;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.state.Entry;
import io.ternmq.jdbc.state.EntryRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Deletes the messages of deleted topics from the log tables, in small steps. An entry for each such topic lists its
 * partitions, so that any process can continue. Immutable; runs on the thread that holds the connection.
 */
public final class DeletedPartitions {
    private static final String SPACE = "deleted-topic";
    private static final int ROWS = 1_000;

    private final Dialect dialect;
    private final EntryRows entries;

    public DeletedPartitions(Dialect dialect) {
        this.dialect = dialect;
        this.entries = new EntryRows(dialect);
    }

    /** Call before the topic's row is deleted. The entry has no effect while that row exists. */
    void add(Connection connection, JdbcTopic topic) throws SQLException {
        String parts =
                topic.parts().stream().map(part -> Integer.toString(part.id())).collect(Collectors.joining(" "));
        entries.update(connection, SPACE, Integer.toString(topic.id()), old -> Optional.of(parts));
    }

    /** Returns false if time ran out before all rows were deleted. */
    public boolean deleteRows(Connection connection, BooleanSupplier hasTime) throws SQLException {
        for (String topic : entries.versions(connection, SPACE).keySet()) {
            Optional<Entry> entry = entries.get(connection, SPACE, topic);
            String select = "SELECT id FROM tern_topic WHERE id = ?";
            if (entry.isEmpty()
                    || dialect.number(connection, select, Integer.parseInt(topic))
                            .isPresent()) {
                continue;
            }
            for (String part : entry.get().value().split(" ", -1)) {
                if (!deleteRows(connection, entry.get(), Integer.parseInt(part), hasTime)) {
                    return false;
                }
            }
            entries.delete(connection, SPACE, topic, entry.get().version());
        }
        return true;
    }

    private boolean deleteRows(Connection connection, Entry topic, int part, BooleanSupplier hasTime)
            throws SQLException {
        // A proxy may switch to a promoted standby that still has the topic, and stores new messages in it.
        String isDeleted = EntryRows.isStored(SPACE, topic) + " AND NOT EXISTS (SELECT 1 FROM tern_topic WHERE id = "
                + Integer.parseInt(topic.name()) + ")";
        for (int number = 0; number < Dialect.LOG_TABLES; number++) {
            String rows = " FROM " + Dialect.logTable(number) + " WHERE part = ? AND pos >= ?";
            String select = "SELECT pos" + rows + " ORDER BY pos LIMIT 1";
            List<Long> next = dialect.query(connection, select, row -> row.getLong(1), part, 0L);
            while (!next.isEmpty()) {
                long end = next.get(0) + ROWS;
                dialect.update(connection, "DELETE" + rows + " AND pos < ? AND " + isDeleted, part, next.get(0), end);
                if (!hasTime.getAsBoolean()) {
                    return false;
                }
                next = dialect.query(connection, select, row -> row.getLong(1), part, end);
            }
        }
        return true;
    }
}
