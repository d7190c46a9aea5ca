package io.ternmq.jdbc.send;

import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.QueueSelector;
import io.ternmq.QueueSelectors;
import io.ternmq.jdbc.message.JobOrder;
import io.ternmq.jdbc.message.MessageRows;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.SqlTransaction;
import io.ternmq.jdbc.sql.Statements;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopic;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the partitions of waiting messages again if their topic's partition count differs from their
 * {@link RouteMark}. Immutable; runs on the thread that holds the connection.
 */
record WaitingRoutes(Dialect dialect) {

    private static final QueueSelector BY_KEY = QueueSelectors.byKey();

    /** @param target null if the properties are large */
    private record Row(long seq, RouteMark mark, @Nullable Partition target) {}

    /**
     * Routes the topic's marked messages that are due in this range, unless another process is moving messages.
     *
     * @return the keys of the rows that were left out, because a transaction is cancelling them
     */
    Set<Long> reroute(Connection connection, int topic, long fromMs, long toMs) throws SQLException {
        return SqlTransaction.run(connection, open -> {
            String lock = "SELECT 1 FROM tern_chore WHERE name = 'move' FOR UPDATE SKIP LOCKED";
            return dialect.number(open, lock).isPresent() ? replaceRows(open, topic, fromMs, toMs) : Set.of();
        });
    }

    /**
     * Copies and deletes, because a mover of an earlier version may have read a row's partition already, and would lose
     * an updated row. Copies the rows behind a misrouted one too, so that those with the same due time keep their order.
     * A copy's mark is never negated, because its number says nothing about its place.
     */
    private Set<Long> replaceRows(Connection connection, int topic, long fromMs, long toMs) throws SQLException {
        Map<Partition, Integer> ids = dialect.map(
                connection,
                "SELECT t.name, p.no, p.id FROM tern_topic t JOIN tern_part p ON p.topic = t.id"
                        + " WHERE t.id = ? AND p.no < t.partitions",
                row -> Map.entry(JdbcPartition.partition(row), row.getInt(3)),
                topic);
        List<Partition> partitions = ids.keySet().stream().sorted().toList();
        if (partitions.isEmpty()) {
            return Set.of();
        }
        String select = "SELECT w.seq, " + RouteMark.OF_ROW
                + ", " + MessageRows.INLINE_PROPS + " FROM tern_waiting w JOIN tern_part p ON p.id = w.part WHERE "
                + RouteMark.IS_SET
                + " AND w.due >= ? AND w.due <= ? AND p.topic = ? ORDER BY w.due, w.seq";
        Statements.RowReader<Row> routed = row -> {
            String props = row.getString(3);
            return new Row(
                    row.getLong(1), new RouteMark(row.getInt(2)), props == null ? null : route(props, partitions));
        };
        String lock = "SELECT seq FROM tern_waiting WHERE seq = ? FOR UPDATE SKIP LOCKED";
        Set<Long> cancelling = new HashSet<>();
        boolean hasCopied = false;
        for (Row row : dialect.query(connection, select, routed, fromMs, toMs, topic)) {
            if (!hasCopied && row.mark.routeSize() == partitions.size()) {
                continue;
            }
            if (dialect.number(connection, lock, row.seq).isEmpty()) {
                cancelling.add(row.seq);
                continue;
            }
            Partition target = row.target != null ? row.target : route(lockedProps(connection, row.seq), partitions);
            dialect.update(
                    connection,
                    "INSERT INTO tern_waiting (part, asked, due, id, sent_at, props, body)"
                            + " SELECT ?, ?, due, id, sent_at, " + RouteMark.PLAIN_PROPS
                            + ", body FROM tern_waiting WHERE seq = ?",
                    ids.getOrDefault(target, 0),
                    RouteMark.of(partitions.size()).column(),
                    row.seq);
            dialect.update(connection, "DELETE FROM tern_waiting WHERE seq = ?", row.seq);
            hasCopied = true;
        }
        return Collections.unmodifiableSet(cancelling);
    }

    private String lockedProps(Connection connection, long seq) throws SQLException {
        return dialect.first(connection, "SELECT props FROM tern_waiting WHERE seq = ?", row -> row.getString(1), seq)
                .orElseThrow();
    }

    private static Partition route(String props, List<Partition> partitions) {
        String key = JdbcTopic.routingKey(JobOrder.read(props));
        return key.isEmpty()
                ? partitions.get(0)
                : BY_KEY.select(Message.to("topic").orderingGroup(key), partitions);
    }
}
