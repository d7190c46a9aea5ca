package io.ternmq.jdbc.read;

import io.ternmq.LeaseLostException;
import io.ternmq.engine.OffsetRange;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.message.MessageRows;
import io.ternmq.jdbc.sql.AppendPosition;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.Statements.RowReader;
import io.ternmq.jdbc.topic.FenceRows;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.Span;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads log tables. Thread-safe; runs on the thread that holds the connection. */
public final class LogTableReader {

    /** A body larger than this is read with a separate query, so that a result set with many messages stays small. */
    private static final int BODY_INLINE_MAX = 16 << 10;

    private static final long BODIES_BYTES_MAX = 4 << 20;

    private final Dialect dialect;
    private final AtomicLong fenceStamp = new AtomicLong();
    private final AtomicInteger fenceChanges = new AtomicInteger();

    public LogTableReader(Dialect dialect) {
        this.dialect = dialect;
    }

    public Dialect dialect() {
        return dialect;
    }

    /** Returns a counter that changes before this reader returns the first message behind a new fence of any topic. */
    public int fenceChanges() {
        return fenceChanges.get();
    }

    /**
     * The result of one fetch.
     *
     * @param log the number of the current log
     * @param rows the rows of each range, in order and contiguous; the first may be beyond the requested offset
     * @param unconfirmed the ranges whose history ends with a message that was not found; see {@link LogValidator}
     * @param isComplete whether no row was left out, for its size or after a gap
     */
    record FetchResult(long log, List<List<MessageRow>> rows, BitSet unconfirmed, boolean isComplete) {}

    /**
     * Fetches several ranges with one statement. Each range is read from a single log table.
     *
     * @param bytesMax the heap limit. Reading stops after the row that exceeds the limit, and later ranges are omitted
     *     from the result
     */
    FetchResult fetch(Connection connection, List<FetchRange> ranges, long bytesMax) throws SQLException {
        StringBuilder text =
                new StringBuilder("SELECT -1 AS want, max(number) AS pos, NULL AS id, " + FenceRows.stamp(dialect)
                        + " AS sent_at, 0 AS stored_at, NULL AS props, 0 AS size," + " NULL AS body FROM tern_logs");
        List<Object> values = new ArrayList<>();
        List<List<Found>> found = new ArrayList<>();
        for (FetchRange range : ranges) {
            text.append(" UNION ALL (SELECT ?, pos, id, sent_at, stored_at, " + MessageRows.INLINE_PROPS
                    + ", octet_length(body) + octet_length(props), CASE WHEN octet_length(body) <= ");
            text.append(BODY_INLINE_MAX).append(" THEN body END FROM ").append(range.table());
            text.append(" WHERE part = ? AND pos >= ? AND pos < ? ORDER BY pos)");
            values.addAll(List.of(found.size(), range.part().id(), range.begin(), range.begin() + range.count()));
            found.add(new ArrayList<>());
        }
        BitSet unconfirmed = new BitSet();
        for (int i = 0; i < ranges.size(); i++) {
            FetchRange range = ranges.get(i);
            ReadHistory.Sample last = range.history().last();
            if (last != null) {
                unconfirmed.set(
                        i,
                        last.pos() >= range.part().begin()
                                || range.history().part() != range.part().id());
                text.append(" UNION ALL (SELECT ?, pos, id, sent_at, stored_at, NULL, 0, NULL FROM ")
                        .append(range.part().spanOf(last.pos()).table())
                        .append(" WHERE part = ? AND pos = ? AND sent_at = ? AND stored_at = ?)");
                values.addAll(
                        List.of(ranges.size() + i, range.part().id(), last.pos(), last.sentMs(), last.storedMs()));
            }
        }
        long log = 0;
        for (Found row : dialect.query(connection, text.toString(), Found::of, values.toArray())) {
            if (row.range() < 0) {
                log = row.pos();
                if (fenceStamp.get() != row.sentMs()) {
                    fenceChanges.incrementAndGet();
                    fenceStamp.set(row.sentMs());
                }
            } else if (row.range() >= ranges.size()) {
                unconfirmed.clear(row.range() - ranges.size());
            } else {
                found.get(row.range()).add(row);
            }
        }
        List<List<MessageRow>> rows = new ArrayList<>();
        long bytesLeft = bytesMax;
        for (int i = 0; i < ranges.size() && bytesLeft > 0; i++) {
            rows.add(contiguous(connection, ranges.get(i), found.get(i), bytesLeft));
            bytesLeft -= rows.get(i).stream().mapToLong(MessageRow::heapBytes).sum();
        }
        boolean isComplete = rows.stream().mapToInt(List::size).sum()
                == found.stream().mapToInt(List::size).sum();
        return new FetchResult(log, rows, unconfirmed, isComplete);
    }

    /** A row whose properties and body may not be loaded yet. */
    @SuppressWarnings("ArrayRecordComponent") // read once, never compared
    private record Found(
            int range,
            long pos,
            String id,
            long sentMs,
            long storedMs,
            @Nullable String props,
            long size,
            byte @Nullable [] body) {

        static Found of(ResultSet row) throws SQLException {
            return new Found(
                    row.getInt(1),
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
    private List<MessageRow> contiguous(Connection connection, FetchRange range, List<Found> found, long heapBytesMax)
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
            byte[] body =
                    each.body() != null ? each.body() : column(connection, range, each, "body", row -> row.getBytes(1));
            String props = each.props() != null
                    ? each.props()
                    : column(connection, range, each, "props", row -> row.getString(1));
            if (body == null || props == null) { // the log table was just emptied, or a failover has lost the row
                break;
            }
            rows.add(MessageRow.of(each.pos(), each.id(), each.sentMs(), each.storedMs(), props, body));
            heapBytes += rows.get(rows.size() - 1).heapBytes();
        }
        return rows;
    }

    private <T> @Nullable T column(Connection connection, FetchRange range, Found row, String name, RowReader<T> reader)
            throws SQLException {
        String select = "SELECT " + name + " FROM " + range.table()
                + " WHERE part = ? AND pos = ? AND sent_at = ? AND stored_at = ?";
        return dialect.first(connection, select, reader, range.part().id(), row.pos(), row.sentMs(), row.storedMs())
                .orElse(null);
    }

    /**
     * Reads contiguous rows from one log table. Empty if the first requested row is not there yet, or if the range's
     * history is not confirmed.
     */
    public List<MessageRow> read(Connection connection, FetchRange range) throws SQLException {
        FetchResult result = fetch(connection, List.of(range), Long.MAX_VALUE);
        List<MessageRow> rows = result.rows().get(0);
        return rows.isEmpty() || result.unconfirmed().get(0) || rows.get(0).pos() > range.begin() ? List.of() : rows;
    }

    /** Reads one message; null if it was deleted. */
    public @Nullable MessageRow one(Connection connection, JdbcPartition part, long position) throws SQLException {
        if (position < part.begin()) {
            return null;
        }
        List<MessageRow> rows = read(connection, new FetchRange(part, position, 1));
        return rows.isEmpty() ? null : rows.get(0);
    }

    public Optional<ReadHistory.Sample> sample(Connection connection, JdbcPartition part, long position)
            throws SQLException {
        String select =
                "SELECT sent_at, stored_at FROM " + part.spanOf(position).table() + " WHERE part = ? AND pos = ?";
        return dialect
                .queryByIndex(
                        connection,
                        select,
                        row -> new ReadHistory.Sample(position, row.getLong(1), row.getLong(2)),
                        part.id(),
                        position)
                .stream()
                .findFirst();
    }

    /**
     * Rejects the outcome of a delivered message that the database has lost, because it would apply to the message
     * that gets the same offset.
     *
     * @param isDelivered tests whether a store time can be that of the delivered message
     * @throws LeaseLostException if the message is lost
     */
    public void requireNotLost(Connection connection, int partId, long position, LongPredicate isDelivered)
            throws SQLException {
        for (JdbcPartition part : partition(connection, partId)) {
            Optional<ReadHistory.Sample> stored = sample(connection, part, position);
            boolean isDeleted = stored.isEmpty()
                    && position < range(connection, part).end()
                    && sample(connection, part, position).isEmpty();
            if (!isDeleted
                    && stored.filter(found -> isDelivered.test(found.storedMs()))
                            .isEmpty()) {
                throw new LeaseLostException(
                        "the database has lost message " + position + " of " + part.partition() + ", as in a failover");
            }
        }
    }

    /** Returns the store time of each of these messages that the database has. */
    public Map<Long, Long> storeTimes(Connection connection, int partId, List<Long> positions) throws SQLException {
        Map<Long, Long> times = new HashMap<>();
        for (JdbcPartition part : partition(connection, partId)) {
            Map<String, String> listsByTable = positions.stream()
                    .collect(Collectors.groupingBy(
                            position -> part.spanOf(position).table(),
                            Collectors.mapping(String::valueOf, Collectors.joining(", "))));
            for (Map.Entry<String, String> each : listsByTable.entrySet()) {
                String select = "SELECT pos, stored_at FROM " + each.getKey() + " WHERE part = ? AND pos IN ("
                        + each.getValue() + ")";
                times.putAll(dialect.map(connection, select, row -> Map.entry(row.getLong(1), row.getLong(2)), partId));
            }
        }
        return times;
    }

    /** Empty if it was deleted. */
    private List<JdbcPartition> partition(Connection connection, int partId) throws SQLException {
        String select = "SELECT " + JdbcPartition.COLUMNS
                + " FROM tern_topic t JOIN tern_part p ON p.topic = t.id WHERE p.id = ?";
        return dialect.query(connection, select, JdbcPartition::read, partId);
    }

    public OffsetRange range(Connection connection, JdbcPartition part) throws SQLException {
        return new OffsetRange(part.begin(), part.end(connection, dialect));
    }

    /**
     * Returns the offset of the first message stored at or after a time, or the end offset. Uses binary search, since
     * store times follow offset order.
     *
     * @param timeMs by the database clock
     */
    public long positionAt(Connection connection, JdbcPartition part, long timeMs) throws SQLException {
        OffsetRange range = range(connection, part);
        long low = range.begin();
        long high = range.end();
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (storedMs(connection, part, middle) < timeMs) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns when a message was stored, by the database clock; {@link Long#MIN_VALUE} if it was deleted. */
    public long storedMs(Connection connection, JdbcPartition part, long position) throws SQLException {
        String select = "SELECT stored_at FROM " + part.spanOf(position).table() + " WHERE part = ? AND pos = ?";
        return dialect.number(connection, select, part.id(), position).orElse(Long.MIN_VALUE);
    }

    /**
     * Finds a message whose send had an unknown outcome. First blocks until every transaction that could still store
     * the message has ended. This can take long, for example while a full disk delays a commit.
     *
     * @param sentMs a lower bound on the time of the send, by the clock of the primary that has received it
     * @param sentAgoMs an upper bound on the time since the send; evaluated after those transactions have ended
     * @return the message's position, or null if it was not stored
     */
    public @Nullable AppendPosition find(
            Connection connection, JdbcPartition part, NewMessage message, long sentMs, LongSupplier sentAgoMs)
            throws SQLException {
        String lock = "SELECT $now FROM tern_part WHERE id = ? FOR UPDATE";
        long nowMs = dialect.number(connection, lock, part.id()).orElse(0L);
        // applications may choose ids, so an earlier message may have the same one
        return findSince(
                connection,
                part,
                Math.min(sentMs, nowMs - sentAgoMs.getAsLong()),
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
    public @Nullable AppendPosition findSince(Connection connection, JdbcPartition part, String id, long sinceMs)
            throws SQLException {
        return findSince(connection, part, sinceMs, "id = ?", NewMessage.idColumn(id));
    }

    private @Nullable AppendPosition findSince(
            Connection connection, JdbcPartition part, long sinceMs, String condition, Object... values)
            throws SQLException {
        long from = positionAt(connection, part, sinceMs);
        for (Span span : part.spans()) {
            if (part.endOf(span) <= from) {
                continue;
            }
            String select = "SELECT pos, stored_at FROM " + span.table() + " WHERE part = " + part.id() + " AND pos >= "
                    + from + " AND " + condition + " LIMIT 1";
            List<AppendPosition> found = dialect.query(
                    connection, select, row -> new AppendPosition(row.getLong(1), row.getLong(2)), values);
            if (!found.isEmpty()) {
                return found.get(0);
            }
        }
        return null;
    }
}
