package io.ternmq.jdbc.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.Page;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Statements;
import io.ternmq.jdbc.topic.Group;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.StoredAttributes;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Reads topics and groups in bulk. It bypasses the engine's cache, whose entries are reloaded at every heartbeat.
 * Thread-safe.
 */
final class CatalogReader {
    /** The most partitions, groups or group offsets that one request reads. */
    static final int ROWS_MAX = 250_000;

    private final AdminSql sql;
    private final String select;
    private final String selectGroups;

    CatalogReader(AdminSql sql, Dialect dialect) {
        this.sql = sql;
        this.select = "SELECT " + JdbcPartition.COLUMNS + ", t.partitions, "
                + (dialect.isMySql() ? "p.next" : postgresEnd())
                + ", " + new StoredAttributes(dialect, StoredAttributes.TOPICS).column("t.id")
                + " FROM tern_topic t JOIN tern_part p ON p.topic = t.id WHERE ";
        this.selectGroups = Group.select(dialect);
    }

    private static String postgresEnd() {
        return IntStream.range(0, Dialect.LOG_TABLES)
                .mapToObj(
                        n -> " WHEN " + n + " THEN (SELECT max(pos) + 1 FROM tern_log_" + n + " x WHERE x.part = p.id)")
                .collect(Collectors.joining("", "coalesce(CASE p.log % " + Dialect.LOG_TABLES, " END, p.first)"));
    }

    /** Runs a query whose result grows with the number of topics and groups. */
    <T> List<T> rows(String query, Statements.RowReader<T> reader, List<?> values) {
        List<T> rows = sql.list(query + " LIMIT " + (ROWS_MAX + 1), reader, values);
        if (rows.size() > ROWS_MAX) {
            throw AdminException.invalid(
                    "partitions, groups or group offsets: more than " + ROWS_MAX + "; ask for one topic or group");
        }
        return rows;
    }

    List<String> topicNames() {
        return rows("SELECT name FROM tern_topic ORDER BY name", row -> row.getString(1), List.of());
    }

    /** Returns all topics, sorted by name. */
    List<TopicState> topics() {
        return topics("1 = 1", List.of());
    }

    /** Returns those of the topics that exist, sorted by name. */
    List<TopicState> topics(Collection<String> names) {
        if (names.size() <= Page.LIMIT_MAX) {
            return topics(AdminSql.in("t.name", names), List.copyOf(names));
        }
        Set<String> wanted = Set.copyOf(names);
        return topics().stream().filter(topic -> wanted.contains(topic.name())).toList();
    }

    List<TopicState> deadLetterTopics() {
        return topics(
                "t.name > ? AND t.name < ?", List.of(JdbcNames.DEAD_LETTER_PREFIX, JdbcNames.DEAD_LETTER_PREFIX + '~'));
    }

    Optional<TopicState> find(String topic) {
        return topics(List.of(topic)).stream().findFirst();
    }

    TopicState topic(String name) {
        return find(name).orElseThrow(() -> Rejections.unknown("topic", name));
    }

    private List<TopicState> topics(String condition, List<String> values) {
        Map<String, TopicState> topics = new LinkedHashMap<>();
        for (TopicState row : rows(select + condition + " ORDER BY t.name, p.no", CatalogReader::partition, values)) {
            TopicState known = topics.putIfAbsent(row.name(), row);
            if (known != null) {
                known.partitions().addAll(row.partitions());
            }
        }
        return List.copyOf(topics.values());
    }

    /** Reads a row as a topic that contains only that row's partition. */
    private static TopicState partition(ResultSet row) throws SQLException {
        List<LogRange> partitions = new ArrayList<>(List.of(new LogRange(JdbcPartition.read(row), row.getLong(8))));
        return new TopicState(row.getString(1), row.getInt(7), StoredAttributes.read(row, 9), partitions);
    }

    /** Returns all groups, sorted by name. */
    List<Group> groups() {
        return groups("1 = 1", List.of());
    }

    Optional<Group> findGroup(String name) {
        return groups("name = ?", List.of(name)).stream().findFirst();
    }

    Group group(String name) {
        return findGroup(name).orElseThrow(() -> Rejections.unknown("group", name));
    }

    private List<Group> groups(String condition, List<String> values) {
        return rows(selectGroups + condition + " ORDER BY name", Group::read, values);
    }
}
