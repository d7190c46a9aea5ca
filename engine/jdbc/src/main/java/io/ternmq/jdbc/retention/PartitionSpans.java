package io.ternmq.jdbc.retention;

import io.ternmq.Partition;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Statements;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.jdbc.topic.Span;
import io.ternmq.jdbc.topic.StoredAttributes;
import io.ternmq.protocol.attribute.TopicRetention;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Reads and replaces the partitions' spans, which map offset ranges to log tables. Immutable; runs on the thread that
 * holds the connection.
 *
 * <p>A partition that must outlive the rotation of the log tables is <b>pinned</b>: {@link #PINNED} is added to its log
 * numbers. The numbers still map to the same tables, but match no log in {@code tern_logs}. The partition therefore
 * never rolls over again, and its rows are kept when a table is emptied.
 */
final class PartitionSpans {
    /** A multiple of {@link Dialect#LOG_TABLES} that no log number reaches. */
    static final long PINNED = 1L << 40;

    private final Dialect dialect;
    private final String select;

    /** A partition's row as it was read. */
    record Row(int topic, JdbcPartition part, String earlier, TopicRetention retention) {
        boolean isPinned() {
            return part.log() >= PINNED;
        }
    }

    PartitionSpans(Dialect dialect) {
        this.dialect = dialect;
        this.select = "SELECT t.id, t.name, p.id, p.no, p.log, p.first, p.earlier, "
                + new StoredAttributes(dialect, StoredAttributes.TOPICS).column("t.id")
                + " FROM tern_topic t JOIN tern_part p ON p.topic = t.id WHERE ";
    }

    List<Row> where(Connection connection, String condition, Object... values) throws SQLException {
        return Statements.query(
                connection,
                dialect.sql(select + condition + " ORDER BY p.id"),
                row -> new Row(
                        row.getInt(1),
                        JdbcPartition.of(
                                row.getInt(3),
                                new Partition(row.getString(2), JdbcTopics.BROKER, row.getInt(4)),
                                row.getLong(5),
                                row.getLong(6),
                                row.getString(7)),
                        row.getString(7),
                        TopicRetention.of(StoredAttributes.read(row, 8))),
                values);
    }

    /**
     * Advances a partition's first offset, at most to its end offset.
     *
     * @return false if its row has changed since it was read
     */
    boolean beginAt(Connection connection, Row row, long offset) throws SQLException {
        List<Span> spans = new ArrayList<>();
        for (Span span : row.part().spans()) {
            if (row.part().endOf(span) > offset) {
                spans.add(new Span(span.log(), Math.max(span.begin(), offset)));
            }
        }
        return replace(connection, row, spans);
    }

    /** Returns false if the partition's row has changed since it was read. */
    boolean pin(Connection connection, Row row) throws SQLException {
        return replace(
                connection,
                row,
                row.part().spans().stream()
                        .filter(span -> row.part().endOf(span) > span.begin())
                        .map(span -> new Span(span.log() + PINNED, span.begin()))
                        .toList());
    }

    private boolean replace(Connection connection, Row row, List<Span> spans) throws SQLException {
        Span last = spans.get(spans.size() - 1);
        String update = "UPDATE tern_part SET log = ?, first = ?, earlier = ?"
                + " WHERE id = ? AND log = ? AND first = ? AND earlier = ?";
        return Statements.update(
                        connection,
                        dialect.sql(update),
                        last.log(),
                        last.begin(),
                        spans.subList(0, spans.size() - 1).stream()
                                .map(span -> span.log() + ":" + span.begin())
                                .collect(Collectors.joining(" ")),
                        row.part().id(),
                        row.part().log(),
                        row.part().last().begin(),
                        row.earlier())
                == 1;
    }

    static String table(long log) {
        return "tern_log_" + log % Dialect.LOG_TABLES;
    }
}
