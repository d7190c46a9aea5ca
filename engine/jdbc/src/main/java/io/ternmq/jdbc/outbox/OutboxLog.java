package io.ternmq.jdbc.outbox;

import io.ternmq.admin.NameEscaping;
import io.ternmq.jdbc.consume.GroupPosition;
import io.ternmq.jdbc.consume.JdbcConsumers;
import io.ternmq.jdbc.consume.StoredProgress;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.SqlTransaction;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.jdbc.topic.Span;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Copies an outbox's messages from the log back to {@code tern_waiting}, so that the relay has one source. The log holds
 * the backlog of release 0.3, retried dead letters, and what a plain database queue on the same tables has moved there.
 * The group with the topic's name records how far it is done. Immutable; runs on the thread that holds the connection.
 */
record OutboxLog(Dialect dialect, JdbcTopics topics, JdbcConsumers consumers) {

    /** The rows of one statement, which must end within the network timeout even if they are large. */
    private static final int COPY_ROWS = 128;

    /** Returns the stored name of the group. Groups escape more characters than topics do. */
    static String group(JdbcPartition part) {
        return NameEscaping.escapeGroup(NameEscaping.unescape(part.partition().topic()));
    }

    /** Returns the partitions, as they are now, whose logs have messages that are not done. */
    List<JdbcPartition> withBacklog(Connection connection, List<JdbcPartition> parts) throws SQLException {
        if (parts.isEmpty()) {
            return List.of();
        }
        Object[] groupsByTopic = parts.stream()
                .map(part -> List.of(part.partition().topic(), group(part)))
                .distinct()
                .flatMap(List::stream)
                .toArray();
        String group = "CASE t.name" + " WHEN ? THEN ?".repeat(groupsByTopic.length / 2) + " END";
        String select = "SELECT " + JdbcPartition.COLUMNS + " FROM tern_part p JOIN tern_topic t ON t.id = p.topic"
                + " WHERE p.id IN (" + OutboxRows.ids(parts) + ") AND " + end() + " > coalesce((SELECT c.done FROM"
                + " $progress c JOIN tern_grp g ON g.id = c.grp WHERE g.name = " + group + " AND c.part = p.id), 0)";
        return dialect.query(connection, select, JdbcPartition::read, groupsByTopic);
    }

    /** Changes whenever a message is appended to one of the partitions. */
    record Ends(String parts, long sum) {}

    /** @param parts at least one */
    Ends ends(Connection connection, List<JdbcPartition> parts) throws SQLException {
        String ids = OutboxRows.ids(parts);
        String select = "SELECT sum(" + end() + ") FROM tern_part p WHERE p.id IN (" + ids + ")";
        return new Ends(ids, dialect.number(connection, select).orElseThrow());
    }

    /** Returns the SQL for the end offset of a partition {@code p}. */
    private String end() {
        return dialect.isMySql()
                ? "p.next"
                : IntStream.range(0, Dialect.LOG_TABLES)
                        .mapToObj(log -> " WHEN " + log + " THEN (SELECT max(pos) + 1 FROM " + Dialect.logTable(log)
                                + " WHERE part = p.id)")
                        .collect(Collectors.joining(
                                "", "coalesce(CASE p.log % " + Dialect.LOG_TABLES, " END, p.first)"));
    }

    /** Copies the oldest messages of a partition that are not done, and marks them as done. */
    void copyBack(Connection connection, JdbcPartition part) throws SQLException {
        int group = topics.loadOrCreateGroup(connection, group(part)).id();
        SqlTransaction.run(connection, open -> {
            long end = part.end(open, dialect);
            GroupPosition position = dialect.first(
                            open,
                            "SELECT done, open FROM $progress WHERE grp = ? AND part = ?",
                            row -> StoredProgress.of(row.getLong(1), row.getString(2))
                                    .position()
                                    .beforeParked(),
                            group,
                            part.id())
                    .orElse(GroupPosition.START);
            long from = Math.max(part.begin(), position.next());
            long to = Math.max(from, Math.min(end, from + OutboxRows.PAGE_ROWS_MAX));
            List<Long> offsets = Stream.concat(
                            position.unacked().stream(),
                            LongStream.range(from, to).boxed())
                    .filter(offset -> offset >= part.begin())
                    .toList();
            for (int i = 0; i < offsets.size(); i += COPY_ROWS) {
                copy(open, part, offsets.subList(i, Math.min(offsets.size(), i + COPY_ROWS)));
            }
            consumers.commit(open, group, part.id(), to);
            return true;
        });
    }

    private void copy(Connection connection, JdbcPartition part, List<Long> offsets) throws SQLException {
        String list = offsets.stream().map(String::valueOf).collect(Collectors.joining(", "));
        for (Span span : offsets.stream().map(part::spanOf).distinct().toList()) {
            dialect.update(
                    connection,
                    "INSERT INTO tern_waiting (part, due, half, id, sent_at, props, body) SELECT part, "
                            + OutboxRows.FIRST_DUE_MS + ", '" + OutboxRows.TAKEN + "', id, sent_at, props, body FROM "
                            + span.table() + " WHERE part = ? AND pos IN (" + list + ") ORDER BY pos",
                    part.id());
        }
    }
}
