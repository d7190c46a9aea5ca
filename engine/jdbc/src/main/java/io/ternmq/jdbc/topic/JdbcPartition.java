package io.ternmq.jdbc.topic;

import io.ternmq.Partition;
import io.ternmq.jdbc.sql.Dialect;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * An immutable snapshot of a partition's metadata. The spans change a few times a week, whenever the partition rolls
 * over to the next log table.
 *
 * @param id its database id; never reused
 * @param partition its API identity
 * @param spans one entry for each log table that holds messages of the partition, oldest first; at least one
 */
public record JdbcPartition(int id, Partition partition, List<Span> spans) {

    /** The first columns of a query for {@link #read}, which must join {@code tern_topic t} and {@code tern_part p}. */
    public static final String COLUMNS = "t.name, p.no, p.id, p.log, p.first, p.earlier";

    /** The SQL expression for the {@link #begin} of {@code tern_part p}. */
    public static final String BEGIN = "CASE WHEN p.earlier = '' THEN p.first"
            + " ELSE CAST(regexp_replace(regexp_replace(p.earlier, ' .*', ''), '.*:', '') AS DECIMAL(20)) END";

    /** Is added to the log numbers of a pinned partition. A multiple of {@link Dialect#LOG_TABLES} that no log reaches. */
    public static final long PINNED = 1L << 40;

    public JdbcPartition {
        spans = List.copyOf(spans);
    }

    /**
     * The column {@code first} is the partition's first offset in the current log. The column {@code earlier} has its
     * first offset in each older log, as space-separated {@code logNumber:offset} pairs.
     */
    public static JdbcPartition read(ResultSet row) throws SQLException {
        List<Span> spans = new ArrayList<>();
        for (String each : row.getString(6).split(" ", -1)) {
            int colon = each.indexOf(':');
            if (colon > 0) {
                spans.add(
                        new Span(Long.parseLong(each.substring(0, colon)), Long.parseLong(each.substring(colon + 1))));
            }
        }
        spans.add(new Span(row.getLong(4), row.getLong(5)));
        return new JdbcPartition(row.getInt(3), partition(row), spans);
    }

    /** Reads a row that starts with the topic name and the partition number. */
    public static Partition partition(ResultSet row) throws SQLException {
        return new Partition(row.getString(1), JdbcTopics.BROKER, row.getInt(2));
    }

    /** Returns the number of the log that receives new messages. */
    public long log() {
        return last().log();
    }

    /** Returns whether the partition stays in its log tables while the others roll over, so that its messages last. */
    public boolean isPinned() {
        return log() >= PINNED;
    }

    /** Returns the first retained offset. */
    public long begin() {
        return spans.get(0).begin();
    }

    /** Reads the offset that the next message will get. */
    public long end(Connection connection, Dialect dialect) throws SQLException {
        String select = "SELECT coalesce(max(pos) + 1, ?) FROM " + last().table() + " WHERE part = ?";
        return dialect.number(connection, select, last().begin(), id).orElseThrow();
    }

    public Span last() {
        return spans.get(spans.size() - 1);
    }

    /** Returns the span that contains an offset. Returns the first span if the offset lies before all spans. */
    public Span spanOf(long position) {
        for (int i = spans.size() - 1; i > 0; i--) {
            if (spans.get(i).begin() <= position) {
                return spans.get(i);
            }
        }
        return spans.get(0);
    }

    /** Returns the first offset of the following span; {@link Long#MAX_VALUE} for the last span. */
    public long endOf(Span span) {
        int next = spans.indexOf(span) + 1;
        return next < spans.size() ? spans.get(next).begin() : Long.MAX_VALUE;
    }
}
