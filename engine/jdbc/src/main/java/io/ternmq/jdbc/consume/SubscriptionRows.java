package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.state.EntryRows;
import io.ternmq.jdbc.topic.JdbcPartition;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Makes a group hold a topic from its first subscription, by giving it offsets at the first messages. Until the topic
 * exists, the entry {@code GROUP_ID TOPIC} stands for them. Runs on the thread
 * that holds the connection.
 */
public record SubscriptionRows(Dialect dialect) {
    private static final String SPACE = "awaited-topic";

    /** For a member that starts at the earliest message, and commits nothing until it has consumed one. */
    void add(Connection connection, int group, String topic) throws SQLException {
        if (!start(connection, group, topic)) {
            new EntryRows(dialect).update(connection, SPACE, group + " " + topic, old -> Optional.of(""));
        }
    }

    /** Returns whether the group was waiting for the topic to be created. */
    public boolean remove(Connection connection, int group, String topic) throws SQLException {
        String delete = "DELETE FROM tern_entry WHERE space = ? AND name = ?";
        return dialect.update(connection, delete, SPACE, group + " " + topic) == 1;
    }

    /** Gives groups their offsets in the topics that have been created since. Call before relying on offsets. */
    public void settle(Connection connection) throws SQLException {
        var entries = new EntryRows(dialect);
        for (Map.Entry<String, Long> entry : entries.versions(connection, SPACE).entrySet()) {
            String[] names = entry.getKey().split(" ", 2);
            int group = Integer.parseInt(names[0]);
            boolean isDeleted = dialect.number(connection, "SELECT id FROM tern_grp WHERE id = ?", group)
                    .isEmpty();
            if (isDeleted || start(connection, group, names[1])) {
                entries.delete(connection, SPACE, entry.getKey(), entry.getValue());
            }
        }
    }

    /** Returns false if the topic does not exist. */
    private boolean start(Connection connection, int group, String topic) throws SQLException {
        record Row(JdbcPartition part, boolean hasOffset) {}
        String select =
                "SELECT " + JdbcPartition.COLUMNS + ", c.grp FROM tern_topic t JOIN tern_part p ON p.topic = t.id"
                        + " LEFT JOIN tern_claim c ON c.grp = ? AND c.part = p.id WHERE t.name = ?";
        List<Row> rows = dialect.query(
                connection, select, row -> new Row(JdbcPartition.read(row), row.getObject(7) != null), group, topic);
        if (rows.stream().noneMatch(Row::hasOffset)) {
            for (Row row : rows) {
                new ClaimRows(dialect)
                        .startAtFirst(
                                connection, group, row.part().id(), row.part().begin());
            }
        }
        return !rows.isEmpty();
    }
}
