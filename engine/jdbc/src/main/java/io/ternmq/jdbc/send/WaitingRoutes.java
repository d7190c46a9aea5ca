package io.ternmq.jdbc.send;

import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.QueueSelector;
import io.ternmq.QueueSelectors;
import io.ternmq.jdbc.message.PropertiesJson;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.SqlTransaction;
import io.ternmq.jdbc.sql.Statements;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.protocol.message.PropertyNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * Chooses the partitions of ordered messages again if their topic's partition count has changed since a transaction
 * sent them. Such a row stores the count that its sender saw, negated, in the column {@code asked}, which otherwise only
 * half messages use. Immutable; runs on the thread that holds the connection.
 */
record WaitingRoutes(Dialect dialect) {

    private static final QueueSelector BY_KEY = QueueSelectors.byKey();

    /** Routes the topic's ordered messages that are due in this range, unless another process is moving messages. */
    void reroute(Connection connection, int topic, long fromMs, long toMs) throws SQLException {
        SqlTransaction.run(connection, open -> {
            String lock = "SELECT 1 FROM tern_chore WHERE name = 'move' FOR UPDATE SKIP LOCKED";
            if (dialect.number(open, lock).isPresent()) {
                replaceRows(open, topic, fromMs, toMs);
            }
            return true;
        });
    }

    /**
     * Copies and deletes, because a relay of an earlier version may have read a row's partition already, and would lose
     * an updated row. Copies the rows with a current route too, so that those with the same due time keep their order.
     */
    private void replaceRows(Connection connection, int topic, long fromMs, long toMs) throws SQLException {
        Map<Partition, Integer> ids = dialect.map(
                connection,
                "SELECT t.name, p.no, p.id FROM tern_topic t JOIN tern_part p ON p.topic = t.id"
                        + " WHERE t.id = ? AND p.no < t.partitions",
                row -> Map.entry(JdbcPartition.partition(row), row.getInt(3)),
                topic);
        List<Partition> partitions = ids.keySet().stream().sorted().toList();
        if (partitions.isEmpty()) {
            return;
        }
        String select = "SELECT w.seq, w.props FROM tern_waiting w JOIN tern_part p ON p.id = w.part"
                + " WHERE w.asked < 0 AND w.due >= ? AND w.due <= ? AND p.topic = ? ORDER BY w.due, w.seq";
        Statements.RowReader<Map.Entry<Long, Partition>> routed =
                row -> Map.entry(row.getLong(1), route(row.getString(2), partitions));
        for (Map.Entry<Long, Partition> each : dialect.query(connection, select, routed, fromMs, toMs, topic)) {
            dialect.update(
                    connection,
                    "INSERT INTO tern_waiting (part, asked, due, id, sent_at, props, body)"
                            + " SELECT ?, ?, due, id, sent_at, props, body FROM tern_waiting WHERE seq = ?",
                    ids.getOrDefault(each.getValue(), 0),
                    -partitions.size(),
                    each.getKey());
            dialect.update(connection, "DELETE FROM tern_waiting WHERE seq = ?", each.getKey());
        }
    }

    private static Partition route(String props, List<Partition> partitions) {
        String key = PropertiesJson.read(props).getOrDefault(PropertyNames.SHARDING_KEY, "");
        return key.isEmpty()
                ? partitions.get(0)
                : BY_KEY.select(Message.to("topic").orderingGroup(key), partitions);
    }
}
