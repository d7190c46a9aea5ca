package io.ternmq.jdbc.read;

import io.ternmq.engine.OffsetRange;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.sql.AppendPosition;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.Statements;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.Span;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Reads log tables. Immutable; runs on the thread that holds the connection. */
public final class LogTableReader {

    /** A body larger than this is read with a separate query, so that a result set with many messages stays small. */
    private static final int BODY_INLINE_MAX = 16 << 10;

    private static final long BODIES_BYTES_MAX = 4 << 20;

    private final Dialect dialect;

    public LogTableReader(Dialect dialect) {
        this.dialect = dialect;
    }

    /**
     * The result of one fetch.
     *
     * @param log the number of the current log
     * @param rows the rows of each range, in order and contiguous; the first may be beyond the requested offset
     */
    record FetchResult(long log, List<List<MessageRow>> rows) {}

    private FetchResult fetch(Connection connection, List<FetchRange> ranges) throws SQLException {
        return fetch(connection, ranges, Long.MAX_VALUE);
    }

    /**
     * Fetches several ranges with one statement. Each range is read from a single log table.
     *
     * @param bytesMax the result ends with the row that exceeds this much heap, and has no entry for later ranges
     */
    FetchResult fetch(Connection connection, List<FetchRange> ranges, long bytesMax) throws SQLException {
        List<Span> spans = new ArrayList<>();
        StringBuilder text = new StringBuilder(
                "SELECT -1 AS want, max(number) AS pos, NULL AS id, 0 AS sent_at, 0 AS stored_at, NULL AS props, 0 AS size,"
                        + " NULL AS body FROM tern_logs");
        for (FetchRange range : ranges) {
            Span span = range.part().spanOf(range.from());
            spans.add(span);
            text.append(
                    " UNION ALL (SELECT ?, pos, id, sent_at, stored_at, props, octet_length(body), CASE WHEN octet_length(body) <= ");
            text.append(BODY_INLINE_MAX).append(" THEN body END FROM ").append(table(span));
            text.append(" WHERE part = ? AND pos >= ? AND pos < ? ORDER BY pos)");
        }
        List<List<Found>> found = new ArrayList<>();
        ranges.forEach(range -> found.add(new ArrayList<>()));
        long log = 0;
        try (PreparedStatement statement = connection.prepareStatement(dialect.sql(text.toString()))) {
            int index = 1;
            for (int i = 0; i < ranges.size(); i++) {
                FetchRange range = ranges.get(i);
                long begin = Math.max(range.from(), range.part().begin());
                statement.setInt(index++, i);
                statement.setInt(index++, range.part().id());
                statement.setLong(index++, begin);
                statement.setLong(index++, begin + range.count());
            }
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    int range = rows.getInt(1);
                    if (range < 0) {
                        log = rows.getLong(2);
                    } else {
                        found.get(range).add(Found.of(rows));
                    }
                }
            }
        }
        List<List<MessageRow>> rows = new ArrayList<>();
        long bytesLeft = bytesMax;
        for (int i = 0; i < ranges.size() && bytesLeft > 0; i++) {
            rows.add(contiguous(connection, ranges.get(i).part(), spans.get(i), found.get(i), bytesLeft));
            bytesLeft -= rows.get(i).stream().mapToLong(MessageRow::heapBytes).sum();
        }
        return new FetchResult(log, rows);
    }

    /** A row whose body may not be loaded yet. */
    @SuppressWarnings("ArrayRecordComponent") // read once, never compared
    private record Found(
            long pos, String id, long sentMs, long storedMs, String props, long size, byte @Nullable [] body) {

        static Found of(ResultSet row) throws SQLException {
            return new Found(
                    row.getLong(2),
                    row.getString(3),
                    row.getLong(4),
                    row.getLong(5),
                    row.getString(6),
                    row.getLong(7),
                    row.getBytes(8));
        }
    }

    /** Stops at the first gap, because MariaDB may make commits visible out of order. */
    private List<MessageRow> contiguous(
            Connection connection, JdbcPartition jdbcPartition, Span span, List<Found> found, long heapBytesMax)
            throws SQLException {
        found.sort(Comparator.comparingLong(Found::pos));
        List<MessageRow> rows = new ArrayList<>(found.size());
        long bytes = 0;
        long heapBytes = 0;
        for (Found each : found) {
            boolean isNext =
                    rows.isEmpty() || each.pos() == rows.get(rows.size() - 1).pos() + 1;
            bytes += each.size();
            if (!isNext || heapBytes >= heapBytesMax || (bytes > BODIES_BYTES_MAX && !rows.isEmpty())) {
                break;
            }
            byte[] body = each.body();
            if (body == null) {
                body = body(connection, jdbcPartition, span, each.pos());
            }
            if (body == null) { // the log table that held this row was just emptied
                break;
            }
            rows.add(MessageRow.of(each.pos(), each.id(), each.sentMs(), each.storedMs(), each.props(), body));
            heapBytes += rows.get(rows.size() - 1).heapBytes();
        }
        return rows;
    }

    private byte @Nullable [] body(Connection connection, JdbcPartition jdbcPartition, Span span, long position)
            throws SQLException {
        String select = dialect.sql("SELECT body FROM " + table(span) + " WHERE part = ? AND pos = ?");
        try (PreparedStatement statement = connection.prepareStatement(select)) {
            statement.setInt(1, jdbcPartition.id());
            statement.setLong(2, position);
            try (ResultSet row = statement.executeQuery()) {
                return row.next() ? row.getBytes(1) : null;
            }
        }
    }

    /** Reads contiguous rows from one log table; empty if the first requested row is not there yet. */
    public List<MessageRow> read(Connection connection, FetchRange range) throws SQLException {
        List<MessageRow> rows = fetch(connection, List.of(range)).rows().get(0);
        return rows.isEmpty()
                        || rows.get(0).pos()
                                > Math.max(range.from(), range.part().begin())
                ? List.of()
                : rows;
    }

    /** Reads one message; null if it was deleted. */
    public @Nullable MessageRow one(Connection connection, JdbcPartition jdbcPartition, long position)
            throws SQLException {
        if (position < jdbcPartition.begin()) {
            return null;
        }
        List<MessageRow> rows = fetch(connection, List.of(new FetchRange(jdbcPartition, position, 1)))
                .rows()
                .get(0);
        return rows.isEmpty() ? null : rows.get(0);
    }

    /** Returns a partition's first offset and its exclusive end offset. */
    public OffsetRange range(Connection connection, JdbcPartition jdbcPartition) throws SQLException {
        Span last = jdbcPartition.last();
        String select = dialect.sql("SELECT max(pos) FROM " + table(last) + " WHERE part = ?");
        try (PreparedStatement statement = connection.prepareStatement(select)) {
            statement.setInt(1, jdbcPartition.id());
            try (ResultSet row = statement.executeQuery()) {
                row.next();
                long max = row.getLong(1);
                return new OffsetRange(jdbcPartition.begin(), row.wasNull() ? last.begin() : max + 1);
            }
        }
    }

    /**
     * Returns the offset of the first message stored at or after a time, or the end offset. Uses binary search, since
     * store times follow offset order.
     *
     * @param timeMs by the database clock
     */
    public long positionAt(Connection connection, JdbcPartition jdbcPartition, long timeMs) throws SQLException {
        OffsetRange range = range(connection, jdbcPartition);
        long low = range.begin();
        long high = range.end();
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (storedMs(connection, jdbcPartition, middle) < timeMs) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns when a message was stored, by the database clock; {@link Long#MIN_VALUE} if it was deleted. */
    public long storedMs(Connection connection, JdbcPartition jdbcPartition, long position) throws SQLException {
        String select = dialect.sql(
                "SELECT stored_at FROM " + table(jdbcPartition.spanOf(position)) + " WHERE part = ? AND pos = ?");
        try (PreparedStatement statement = connection.prepareStatement(select)) {
            statement.setInt(1, jdbcPartition.id());
            statement.setLong(2, position);
            try (ResultSet row = statement.executeQuery()) {
                return row.next() ? row.getLong(1) : Long.MIN_VALUE;
            }
        }
    }

    /**
     * Finds a message whose send had an unknown outcome. First blocks until every transaction that could still store
     * the message has ended. This can take long, for example while a full disk delays a commit.
     *
     * @param sentAgoMs an upper bound on the time since the send; evaluated after those transactions have ended
     * @return the message's position, or null if it was not stored
     */
    public @Nullable AppendPosition find(
            Connection connection, JdbcPartition jdbcPartition, NewMessage message, LongSupplier sentAgoMs)
            throws SQLException {
        String lock = dialect.sql("SELECT $now FROM tern_part WHERE id = ? FOR UPDATE");
        long nowMs;
        try (PreparedStatement statement = connection.prepareStatement(lock)) {
            statement.setInt(1, jdbcPartition.id());
            try (ResultSet row = statement.executeQuery()) {
                nowMs = row.next() ? row.getLong(1) : 0;
            }
        }
        // applications may choose ids, so an earlier message may have the same one
        return findSince(
                connection,
                jdbcPartition,
                nowMs - sentAgoMs.getAsLong(),
                "id = ? AND sent_at = ? AND body = ?",
                message.id(),
                message.sentMs(),
                message.body());
    }

    /**
     * Finds a message by id among those stored since a time.
     *
     * @param sinceMs by the database clock
     * @return its position, or null if it is not found
     */
    public @Nullable AppendPosition findSince(
            Connection connection, JdbcPartition jdbcPartition, String id, long sinceMs) throws SQLException {
        return findSince(connection, jdbcPartition, sinceMs, "id = ?", NewMessage.idColumn(id));
    }

    private @Nullable AppendPosition findSince(
            Connection connection, JdbcPartition jdbcPartition, long sinceMs, String condition, Object... values)
            throws SQLException {
        long from = positionAt(connection, jdbcPartition, sinceMs);
        for (Span span : jdbcPartition.spans()) {
            if (jdbcPartition.endOf(span) <= from) {
                continue;
            }
            String select = dialect.sql("SELECT pos, stored_at FROM " + table(span) + " WHERE part = "
                    + jdbcPartition.id() + " AND pos >= " + from + " AND " + condition + " LIMIT 1");
            List<AppendPosition> found = Statements.query(
                    connection, select, row -> new AppendPosition(row.getLong(1), row.getLong(2)), values);
            if (!found.isEmpty()) {
                return found.get(0);
            }
        }
        return null;
    }

    private static String table(Span span) {
        return "tern_log_" + span.log() % Dialect.LOG_TABLES;
    }
}
