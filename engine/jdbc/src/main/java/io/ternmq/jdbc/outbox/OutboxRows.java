package io.ternmq.jdbc.outbox;

import io.ternmq.Lag;
import io.ternmq.admin.NameEscaping;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.send.SendOrder;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.SqlTransaction;
import io.ternmq.jdbc.sql.Statements.RowReader;
import io.ternmq.jdbc.sql.WaitingKey;
import io.ternmq.jdbc.topic.JdbcPartition;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An outbox's rows in {@code tern_waiting}. A row is deleted once the target has its message. There is no cursor, so
 * a row that commits late is simply read later. Immutable; runs on the thread that holds the connection.
 */
record OutboxRows(Dialect dialect, LongSupplier nanoTime) {

    /**
     * The value of {@code half} in a row that only the relay may touch: a delayed message that can no longer be
     * cancelled, one that has come back {@linkplain OutboxLog from the log}, or one with a numbered
     * {@link EnvelopeFormat}.
     */
    static final String TAKEN = "outbox relay";

    /** The due time of a row from the log, which precedes all others. */
    static final long FIRST_DUE_MS = 1;

    static final int PAGE_ROWS_MAX = 2_000;

    /** A page has at most this size, or one message. */
    private static final long PAGE_BYTES_MAX = 4 << 20;

    /** Less than the limit, so that rows somewhat above the average size need no second statement. */
    private static final long PAGE_BYTES_PLANNED = 3 << 20;

    private static final String SIZE = "octet_length(body) + octet_length(props)";
    static final String IS_OF_OUTBOX = "(half IS NULL OR half LIKE '" + TAKEN + "%')";

    /** The pseudo group id under which {@code tern_once} records the delayed messages that were taken. */
    private static final int TAKEN_GROUP = -3;

    /** The tolerated drift of the estimated database time, from reserving a recall handle until sending the message. */
    private static final long CLOCK_DRIFT_MS = 5_000;

    /** @param isCancellable whether it is a delayed message that is not taken yet */
    record Row(WaitingKey key, int part, long dueMs, boolean isTaken, boolean isCancellable, MessageRow message) {

        long seq() {
            return key.seq();
        }
    }

    /**
     * @param isLast whether it has all rows that were due
     * @param nextRowsMax how many rows of this size the next page should have
     */
    record Page(List<Row> rows, boolean isLast, int nextRowsMax) {}

    /** A row whose content is null if it is large. */
    private record Found(
            WaitingKey key,
            int part,
            long dueMs,
            boolean isTaken,
            int asked,
            long bytes,
            long scanMs,
            @Nullable MessageRow message)
            implements SendOrder.Ordered {

        @Override
        public long seq() {
            return key.seq();
        }

        @Override
        public boolean isImmediate() {
            return asked < 0;
        }

        static Found read(ResultSet row, long inlineBytesMax) throws SQLException {
            long dueMs = row.getLong(2);
            long bytes = row.getLong(10);
            int asked = row.getInt(9);
            // A row without a delay has its mark because of its format, and must not overtake the log.
            boolean isTaken = (row.getString(8) != null && asked >= 0) || dueMs == FIRST_DUE_MS;
            return new Found(
                    new WaitingKey(row.getLong(3), row.getLong(11)),
                    row.getInt(1),
                    dueMs,
                    isTaken,
                    asked,
                    bytes,
                    row.getLong(12),
                    bytes > inlineBytesMax ? null : MessageRow.readWaiting(row));
        }
    }

    List<JdbcPartition> partitions(Connection connection, Collection<String> topics) throws SQLException {
        if (topics.isEmpty()) {
            return List.of();
        }
        String select = "SELECT " + JdbcPartition.COLUMNS + " FROM tern_topic t JOIN tern_part p ON p.topic = t.id"
                + " WHERE t.name IN (" + String.join(", ", Collections.nCopies(topics.size(), "?")) + ")";
        return dialect.query(
                connection,
                select,
                JdbcPartition::read,
                topics.stream().map(NameEscaping::escape).toArray());
    }

    /**
     * Reads the oldest due rows, in the order of their sends.
     *
     * @param parts at least one
     * @param skipped the target's topics whose messages stay
     * @param without the keys of rows to leave out. A cursor would also skip a row that has committed late between them
     */
    Page page(
            Connection connection,
            List<JdbcPartition> parts,
            Collection<String> skipped,
            List<WaitingKey> without,
            int rowsMax,
            SendOrder order)
            throws SQLException {
        long inlineBytesMax = PAGE_BYTES_MAX / rowsMax;
        List<Object> values = new ArrayList<>(List.of(inlineBytesMax, inlineBytesMax));
        values.addAll(List.of(topicFields(skipped)));
        String ifSmall = "CASE WHEN " + SIZE + " <= ? THEN ";
        var select = new StringBuilder("SELECT part, due, seq, id, sent_at, " + ifSmall + "props END, " + ifSmall
                + "body END, half, asked, " + SIZE + ", " + dialect.waitingStamp("w") + ", (SELECT $now)"
                + dueRows(parts, skipped, "(SELECT $now)"));
        // Numbers are cheap to compare, and none of them is reused while the row with the highest one exists.
        WaitingKey highest =
                without.stream().max(Comparator.comparingLong(WaitingKey::seq)).orElse(new WaitingKey(0, 0));
        select.append(" AND (NOT EXISTS (" + selectByKey() + ") OR TRUE");
        values.addAll(List.of(highest.seq(), highest.stamp()));
        if (dialect.isMySql()) {
            // The sum keeps the planner from making index ranges of the keys.
            KeySlice.split(WaitingKey.seqs(without))
                    .forEach(slice -> select.append(" AND 0 + seq NOT ").append(slice.predicate()));
        } else {
            select.append(" AND seq NOT IN (SELECT unnest(?::bigint[]))");
            values.add(array(WaitingKey.seqs(without)));
        }
        values.add(rowsMax);
        var scope = new SendOrder.Scope(
                relayedRows(parts, skipped),
                List.of(topicFields(skipped)),
                without.stream().map(WaitingKey::seq).toList());
        order.release(connection, scope);
        long beganNanos = nanoTime.getAsLong();
        List<Found> all = dialect.queryBodies(
                connection,
                select + ") ORDER BY due, seq LIMIT ?",
                row -> Found.read(row, inlineBytesMax),
                values.toArray());
        Set<WaitingKey> leftOut = new HashSet<>(without);
        List<Found> fresh =
                all.stream().filter(each -> !leftOut.contains(each.key())).toList();
        List<Found> found = fresh.isEmpty()
                ? fresh
                : order.arrange(
                        connection,
                        fresh,
                        new SendOrder.Reading(fresh.get(0).scanMs(), beganNanos, nanoTime.getAsLong()),
                        scope);
        int count = 0;
        long bytes = 0;
        while (count < found.size() && (count == 0 || bytes + found.get(count).bytes() <= PAGE_BYTES_MAX)) {
            bytes += found.get(count++).bytes();
        }
        long fitting = bytes == 0 ? PAGE_ROWS_MAX : 2 + count * PAGE_BYTES_PLANNED / bytes;
        return new Page(
                withContent(connection, found.subList(0, count)), count == fresh.size() && all.size() < rowsMax, (int)
                        Math.min(PAGE_ROWS_MAX, fitting));
    }

    private String selectByKey() {
        return "SELECT 1 FROM tern_waiting k WHERE k.seq = ? AND " + dialect.waitingStamp("k") + " = ?";
    }

    boolean exists(Connection connection, WaitingKey key) throws SQLException {
        return dialect.number(connection, selectByKey(), key.seq(), key.stamp()).isPresent();
    }

    /** Returns the parameter for a list of keys on PostgreSQL, with which a statement's text stays the same. */
    private static String array(long[] seqs) {
        return Arrays.toString(seqs).replace('[', '{').replace(']', '}');
    }

    /** Omits a large row that has gone meanwhile, because it was cancelled, moved to the log, or lost. */
    private List<Row> withContent(Connection connection, List<Found> found) throws SQLException {
        List<Long> large = found.stream()
                .filter(each -> each.message() == null)
                .map(Found::seq)
                .toList();
        Map<WaitingKey, MessageRow> contents = large.isEmpty() ? Map.of() : contents(connection, large);
        List<Row> rows = new ArrayList<>(found.size());
        for (Found each : found) {
            MessageRow message = each.message() != null ? each.message() : contents.get(each.key());
            if (message != null) {
                boolean isCancellable = !each.isTaken() && !each.isImmediate();
                rows.add(new Row(each.key(), each.part(), each.dueMs(), each.isTaken(), isCancellable, message));
            }
        }
        return rows;
    }

    private Map<WaitingKey, MessageRow> contents(Connection connection, List<Long> seqs) throws SQLException {
        String select = "SELECT " + dialect.waitingStamp("w") + ", due, seq, id, sent_at, props, body"
                + " FROM tern_waiting w WHERE ";
        RowReader<Map.Entry<WaitingKey, MessageRow>> content =
                row -> Map.entry(new WaitingKey(row.getLong(3), row.getLong(1)), MessageRow.readWaiting(row));
        List<Map.Entry<WaitingKey, MessageRow>> found = dialect.isMySql()
                ? dialect.query(connection, select + seqIn(seqs), content)
                : dialect.queryBodies(
                        connection,
                        select + "seq = ANY (?::bigint[])",
                        content,
                        array(seqs.stream().mapToLong(seq -> seq).toArray()));
        return found.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private String dueRows(List<JdbcPartition> parts, Collection<String> skipped, String untilMs) {
        return " FROM tern_waiting w" + (dialect.isMySql() ? " FORCE INDEX (tern_waiting_due)" : "") + " WHERE due <= "
                + untilMs + " AND " + relayedRows(parts, skipped);
    }

    private static String relayedRows(List<JdbcPartition> parts, Collection<String> skipped) {
        return "part IN (" + ids(parts) + ") AND " + IS_OF_OUTBOX
                + " AND POSITION(? IN props) = 0".repeat(skipped.size());
    }

    private static Object[] topicFields(Collection<String> topics) {
        return topics.stream().map(OutboxEnvelopes::topicField).toArray();
    }

    static String ids(List<JdbcPartition> parts) {
        return parts.stream().map(part -> Integer.toString(part.id())).collect(Collectors.joining(", "));
    }

    private static String seqIn(Collection<Long> seqs) {
        return seqs.stream().map(String::valueOf).collect(Collectors.joining(", ", "seq IN (", ")"));
    }

    /** Returns whether a row remains that was due at a time. */
    boolean hasDue(Connection connection, List<JdbcPartition> parts, Collection<String> skipped, long timeMs)
            throws SQLException {
        String select = "SELECT 1" + dueRows(parts, skipped, Long.toString(timeMs)) + " LIMIT 1";
        return !parts.isEmpty()
                && dialect.number(connection, select, topicFields(skipped)).isPresent();
    }

    Lag lag(Connection connection, List<JdbcPartition> parts) throws SQLException {
        if (parts.isEmpty()) {
            return Lag.NONE;
        }
        String select = "SELECT count(*), $now - min(CASE WHEN due = " + FIRST_DUE_MS + " THEN sent_at ELSE due END)"
                + dueRows(parts, List.of(), "(SELECT $now)");
        return dialect.query(
                        connection,
                        select,
                        row -> new Lag(row.getLong(1), Duration.ofMillis(Math.max(0, row.getLong(2)))))
                .get(0);
    }

    /**
     * Ends the time in which the page's delayed messages can be cancelled. Returns the page without those that are being
     * cancelled, or have been.
     */
    List<Row> take(Connection connection, List<Row> page) throws SQLException {
        Map<Long, Row> delayed =
                page.stream().filter(Row::isCancellable).collect(Collectors.toMap(Row::seq, row -> row));
        if (delayed.isEmpty()) {
            return page;
        }
        Set<Long> taken = SqlTransaction.run(connection, open -> {
            String select = "SELECT seq, " + dialect.waitingStamp("w") + " FROM tern_waiting w"
                    + (dialect.isMySql() ? " FORCE INDEX (PRIMARY)" : "") + " WHERE " + seqIn(delayed.keySet())
                    + " AND due <= $now FOR UPDATE SKIP LOCKED";
            Set<WaitingKey> found =
                    Set.copyOf(dialect.query(open, select, row -> new WaitingKey(row.getLong(1), row.getLong(2))));
            Set<Long> locked = delayed.values().stream()
                    .filter(row -> found.contains(row.key()))
                    .map(Row::seq)
                    .collect(Collectors.toSet());
            if (!locked.isEmpty()) {
                dialect.update(open, "UPDATE tern_waiting SET half = '" + TAKEN + "' WHERE " + seqIn(locked));
                String marks = delayed.values().stream()
                        .filter(row -> locked.contains(row.seq()))
                        .map(row -> "(" + TAKEN_GROUP + ", "
                                + idHash(NewMessage.idColumn(row.message().id())) + ", " + row.dueMs() + ", $now)")
                        .collect(Collectors.joining(", "));
                dialect.insertIfAbsent(open, "INSERT INTO tern_once (grp, part, pos, since) VALUES " + marks);
            }
            return locked;
        });
        return page.stream()
                .filter(row -> !row.isCancellable() || taken.contains(row.seq()))
                .toList();
    }

    boolean wasTaken(Connection connection, String idColumn, long dueMs) throws SQLException {
        String select = "SELECT 1 FROM tern_once WHERE grp = ? AND part = ? AND pos BETWEEN ? AND ?";
        return dialect.number(
                        connection,
                        select,
                        TAKEN_GROUP,
                        idHash(idColumn),
                        dueMs - CLOCK_DRIFT_MS,
                        dueMs + CLOCK_DRIFT_MS)
                .isPresent();
    }

    /** Negative, so that it is no partition's id. */
    private static int idHash(String idColumn) {
        return idColumn.hashCode() | Integer.MIN_VALUE;
    }

    /** Returns which of the topics has a delayed message with this id and about this due time. */
    Optional<String> topicOfDelayed(Connection connection, List<String> topics, String idColumn, long dueMs)
            throws SQLException {
        String select = "SELECT t.name FROM tern_waiting w JOIN tern_part p ON p.id = w.part JOIN tern_topic t"
                + " ON t.id = p.topic WHERE w.due BETWEEN ? AND ? AND w.id = ?";
        return dialect
                .query(
                        connection,
                        select,
                        row -> NameEscaping.unescape(row.getString(1)),
                        dueMs - CLOCK_DRIFT_MS,
                        dueMs + CLOCK_DRIFT_MS,
                        idColumn)
                .stream()
                .filter(topics::contains)
                .findFirst();
    }

    /**
     * Returns false if a row is locked, has gone to the log, or was lost in a failover. Deletes by key, because MySQL may
     * scan the whole table for a range in spite of any hint, and then waits for the application's open transactions.
     */
    boolean delete(Connection connection, List<WaitingKey> keys) throws SQLException {
        return dialect.deleteWaiting(connection, keys) == keys.size();
    }
}
