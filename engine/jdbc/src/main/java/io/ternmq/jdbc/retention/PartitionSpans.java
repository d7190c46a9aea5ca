package io.ternmq.jdbc.retention;

import io.ternmq.jdbc.read.ReadHistory.Sample;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.Span;
import io.ternmq.jdbc.topic.StoredAttributes;
import io.ternmq.protocol.attribute.TopicRetention;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads and replaces the partitions' spans, which map offset ranges to log tables. Immutable; runs on the thread that
 * holds the connection.
 *
 * <p>A partition that must outlive the rotation of the log tables is <b>pinned</b>: {@link JdbcPartition#PINNED} is
 * added to its log numbers. The numbers still map to the same tables, but match no log in {@code tern_logs}. The
 * partition therefore does not roll over, and its rows are kept when a table is emptied. It can rejoin the rotation
 * whenever that comes round to its table.
 */
final class PartitionSpans {
    /** The condition for the pinned partitions {@code p}. */
    static final String IS_PINNED = "p.log >= " + JdbcPartition.PINNED;

    private final Dialect dialect;
    private final String select;

    record Row(int topic, JdbcPartition part, String earlier, TopicRetention retention) {
        static Row of(ResultSet row) throws SQLException {
            return new Row(
                    row.getInt(7),
                    JdbcPartition.read(row),
                    row.getString(6),
                    TopicRetention.of(StoredAttributes.read(row, 8)));
        }

        /** Returns whether the partition's messages can be overdue, because it has no time limit and is not for ever. */
        boolean awaitsGroups() {
            return retention.timeMs() == TopicRetention.DEFAULT || retention.untilConsumed();
        }

        /** Returns whether the partition is pinned to this log's table alone. */
        boolean isPinnedTo(long log) {
            return part.isPinned() && earlier.isEmpty() && (part.log() - log) % Dialect.LOG_TABLES == 0;
        }
    }

    PartitionSpans(Dialect dialect) {
        this.dialect = dialect;
        this.select = "SELECT " + JdbcPartition.COLUMNS + ", t.id, "
                + new StoredAttributes(dialect, StoredAttributes.TOPICS).column("t.id")
                + " FROM tern_topic t JOIN tern_part p ON p.topic = t.id WHERE ";
    }

    List<Row> where(Connection connection, String condition, Object... values) throws SQLException {
        return dialect.query(connection, select + condition + " ORDER BY p.id", Row::of, values);
    }

    /**
     * Advances a partition's first offset, at most to its end offset.
     *
     * @param seen the last message before the offset, or a later one. A promoted standby that lacks it may give the
     *     offsets to new messages
     * @return false if its row has changed since it was read, or that message is gone
     */
    boolean beginAt(Connection connection, Row row, long offset, Sample seen) throws SQLException {
        List<Span> spans = new ArrayList<>();
        for (Span span : row.part().spans()) {
            if (row.part().endOf(span) > offset) {
                spans.add(new Span(span.log(), Math.max(span.begin(), offset)));
            }
        }
        String isStored =
                " AND EXISTS (SELECT 1 FROM " + row.part().spanOf(seen.pos()).table() + " WHERE part = "
                        + row.part().id() + " AND pos = " + seen.pos() + " AND sent_at = " + seen.sentMs()
                        + " AND stored_at = " + seen.storedMs() + ")";
        return replace(connection, row, spans, isStored);
    }

    /** Returns false if the partition's row has changed since it was read. */
    boolean pin(Connection connection, Row row) throws SQLException {
        return replace(
                connection,
                row,
                row.part().spans().stream()
                        .filter(span -> row.part().endOf(span) > span.begin())
                        .map(span -> new Span(span.log() + JdbcPartition.PINNED, span.begin()))
                        .toList(),
                "");
    }

    /**
     * Makes a partition that {@linkplain Row#isPinnedTo is pinned to} the newest log's table a part of that log, unless
     * its row has changed. An old row in another table prevents that, because an append there would continue its offsets.
     */
    void unpin(Connection connection, Row row, long newest) throws SQLException {
        var condition = new StringBuilder(" AND (SELECT max(number) FROM tern_logs) = " + newest);
        for (int later = 1; later < Dialect.LOG_TABLES; later++) {
            condition.append(" AND NOT EXISTS (SELECT 1 FROM " + Dialect.logTable(newest + later) + " WHERE part = "
                    + row.part().id() + ")");
        }
        var _ = replace(connection, row, List.of(new Span(newest, row.part().begin())), condition.toString());
    }

    long newestLog(Connection connection) throws SQLException {
        return dialect.number(connection, "SELECT max(number) FROM tern_logs").orElseThrow();
    }

    /** Returns the ids of the pinned partitions that use a log's table. */
    Set<Integer> pinnedIn(Connection connection, long log) throws SQLException {
        String pinned =
                "SELECT " + JdbcPartition.COLUMNS + " FROM tern_topic t JOIN tern_part p ON p.topic = t.id WHERE ";
        return dialect.query(connection, pinned + IS_PINNED, JdbcPartition::read).stream()
                .filter(part -> part.spans().stream().anyMatch(span -> (span.log() - log) % Dialect.LOG_TABLES == 0))
                .map(JdbcPartition::id)
                .collect(Collectors.toSet());
    }

    private boolean replace(Connection connection, Row row, List<Span> spans, String condition) throws SQLException {
        Span last = spans.get(spans.size() - 1);
        String update = "UPDATE tern_part SET log = ?, first = ?, earlier = ?"
                + " WHERE id = ? AND log = ? AND first = ? AND earlier = ?" + condition;
        String earlier = spans.subList(0, spans.size() - 1).stream()
                .map(span -> span.log() + ":" + span.begin())
                .collect(Collectors.joining(" "));
        Span old = row.part().last();
        Object[] values = {last.log(), last.begin(), earlier, row.part().id(), old.log(), old.begin(), row.earlier()};
        return dialect.update(connection, update, values) == 1;
    }
}
