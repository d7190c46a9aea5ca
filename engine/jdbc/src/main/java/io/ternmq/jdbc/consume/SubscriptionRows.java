package io.ternmq.jdbc.consume;

import io.ternmq.admin.common.DeclaredTopics;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.state.EntryRows;
import io.ternmq.jdbc.topic.Group;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.StoredAttributes;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Makes a group hold a topic from its first subscription or its declaration, by giving it offsets at the first
 * messages. Until the topic exists, the declaration or the entry {@code GROUP_ID TOPIC} stands for them. Runs on the
 * thread that holds the connection.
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
        startDeclared(connection);
        var entries = new EntryRows(dialect);
        for (Map.Entry<String, Long> entry : entries.versions(connection, SPACE).entrySet()) {
            String[] names = entry.getKey().split(" ", 2);
            int group = Integer.parseInt(names[0]);
            if (!exists(connection, group) || start(connection, group, names[1])) {
                entries.delete(connection, SPACE, entry.getKey(), entry.getValue());
            }
        }
    }

    /** Reads in bulk, because nearly all declared groups have their offsets already. */
    private void startDeclared(Connection connection) throws SQLException {
        Map<Integer, List<String>> declared = declared(connection);
        if (declared.isEmpty()) {
            return;
        }
        Set<String> existing =
                new HashSet<>(dialect.query(connection, "SELECT name FROM tern_topic", row -> row.getString(1)));
        String select = "SELECT DISTINCT c.grp, t.name FROM tern_claim c JOIN tern_part p ON p.id = c.part"
                + " JOIN tern_topic t ON t.id = p.topic WHERE c.grp IN ("
                + declared.keySet().stream().map(String::valueOf).collect(Collectors.joining(", ")) + ")";
        Set<String> started =
                new HashSet<>(dialect.query(connection, select, row -> row.getInt(1) + " " + row.getString(2)));
        for (Map.Entry<Integer, List<String>> group : declared.entrySet()) {
            for (String topic : group.getValue()) {
                if (existing.contains(topic)
                        && !started.contains(group.getKey() + " " + topic)
                        && exists(connection, group.getKey())) {
                    var _ = start(connection, group.getKey(), topic);
                }
            }
        }
    }

    /** Gives a group its offsets in those of its {@link DeclaredTopics} that exist. */
    public void declare(Connection connection, Group group) throws SQLException {
        for (String topic : DeclaredTopics.of(group.attributes())) {
            var _ = start(connection, group.id(), topic);
        }
    }

    /** Returns the declared topics by group id. */
    Map<Integer, List<String>> declared(Connection connection) throws SQLException {
        String select = "SELECT name, value FROM tern_entry WHERE space = ? AND position(? IN value) > 0";
        return dialect.map(
                connection,
                select,
                row -> Map.entry(Integer.valueOf(row.getString(1)), DeclaredTopics.of(StoredAttributes.read(row, 2))),
                StoredAttributes.GROUPS,
                (DeclaredTopics.ATTRIBUTE + '=').getBytes(StandardCharsets.UTF_8));
    }

    private boolean exists(Connection connection, int group) throws SQLException {
        return dialect.number(connection, "SELECT id FROM tern_grp WHERE id = ?", group)
                .isPresent();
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
