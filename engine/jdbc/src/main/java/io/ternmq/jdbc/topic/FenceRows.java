package io.ternmq.jdbc.topic;

import io.ternmq.InvalidRequestException;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.SqlTransaction;
import io.ternmq.jdbc.state.Entry;
import io.ternmq.jdbc.state.EntryRows;
import io.ternmq.protocol.partition.Fences;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Changes a topic's partition count, and stores its {@link Fences} in the same transaction. Immutable; runs on the
 * thread that holds the connection.
 */
public final class FenceRows {

    private static final String SPACE = "fence";
    private static final String STAMP = "stamp";

    private final Dialect dialect;
    private final EntryRows rows;

    public FenceRows(Dialect dialect) {
        this.dialect = dialect;
        this.rows = new EntryRows(dialect);
    }

    /** Returns an SQL expression for a number that changes with every new fence, and is 0 before the first. */
    public static String stamp(Dialect dialect) {
        return "coalesce((SELECT e.version FROM tern_entry e WHERE e.space = '" + SPACE + "' AND e.name = '" + STAMP
                + "'), 0)";
    }

    public Fences get(Connection connection, int topic) throws SQLException {
        return Fences.parse(rows.get(connection, SPACE, Integer.toString(topic))
                .map(Entry::value)
                .orElse(null));
    }

    /** @param count at most the number of the topic's partition rows */
    void resize(Connection connection, int topic, int count) throws SQLException {
        String update = "UPDATE tern_topic SET partitions = ? WHERE id = ? AND partitions <> ?";
        SqlTransaction.run(connection, open -> {
            dialect.excludeOrderedWrites(open, topic);
            if (dialect.update(open, update, count, topic, count) == 1) {
                addFence(open, topic);
            }
            return true;
        });
    }

    private void addFence(Connection connection, int topic) throws SQLException {
        String select = "SELECT " + JdbcPartition.COLUMNS
                + " FROM tern_topic t JOIN tern_part p ON p.topic = t.id WHERE t.id = ? ORDER BY p.no";
        List<Long> ends = new ArrayList<>();
        List<JdbcPartition> parts = dialect.query(connection, select, JdbcPartition::read, topic);
        for (JdbcPartition part : parts) {
            ends.add(part.end(connection, dialect));
        }
        Fences before = get(connection, topic);
        Fences after = before.with(
                new Fences.Fence(before.epoch() + 1, ends),
                number -> parts.get(number).begin());
        String problem = after.problem();
        if (problem != null) {
            throw new InvalidRequestException(problem);
        }
        rows.update(connection, SPACE, Integer.toString(topic), stored -> Optional.of(after.toString()));
        rows.update(connection, SPACE, STAMP, stored -> Optional.of(topic + ":" + after.epoch()));
    }

    void delete(Connection connection, int topic) throws SQLException {
        rows.update(connection, SPACE, Integer.toString(topic), stored -> Optional.empty());
    }
}
