package io.ternmq.jdbc.send;

import io.ternmq.jdbc.send.SentRows.FirstSend;
import io.ternmq.jdbc.sql.BulkRows;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.SentId;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.SqlFailures;
import io.ternmq.jdbc.sql.SqlTransaction;
import io.ternmq.jdbc.sql.Statements;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Stores delayed and half messages in {@code tern_waiting}, batching concurrent sends. Thread-safe. */
public final class WaitingMessages {

    static final int BATCH_COUNT_MAX = 512;

    private static final String INSERT = "INSERT INTO tern_waiting (part, due, half, id, sent_at, props, body, asked) ";

    /** Numbers rise in the order of the rows, so the n-th number belongs to the n-th request. */
    private static final String WITH_REQUESTS = " RETURNING seq), r AS (INSERT INTO tern_sent"
            + " (high, low, until, no, pos, handle) SELECT high, low, (SELECT $now) + kept, no, seq, seq || handle"
            + " FROM unnest(ARRAY(SELECT seq FROM w ORDER BY seq), ?, ?, ?, ?, ?) u (seq, high, low, kept, no, handle)"
            + " WHERE high IS NOT NULL) SELECT seq FROM w ORDER BY seq";

    private final Session session;
    private final Dialect dialect;
    private final SendQueue<PendingInsert> queue;

    /** @param half the producer group of a half message */
    record Row(int part, long dueMs, @Nullable String half, NewMessage message, RouteMark route) {}

    private record PendingInsert(Row row, @Nullable Remembered remembered, CompletableFuture<Long> seq) {}

    /**
     * A request whose retries must get its first receipt.
     *
     * @param handle still without the row's key
     */
    public record Remembered(SentId request, JdbcRecallHandle handle) {}

    public WaitingMessages(Session session, Dialect dialect) {
        this.session = session;
        this.dialect = dialect;
        this.queue = new SendQueue<>("timed sends", session, dialect, BATCH_COUNT_MAX, this::store);
    }

    /**
     * Stores a message.
     *
     * @param dueMs the due time or, for a half message, the time of its first check
     * @param half the producer group of a half message; empty for a delayed message
     * @return its row key
     */
    public CompletableFuture<Long> put(int part, long dueMs, Optional<String> half, NewMessage message) {
        return put(new Row(part, dueMs, half.orElse(null), message, RouteMark.NONE), null);
    }

    private CompletableFuture<Long> put(Row row, @Nullable Remembered remembered) {
        PendingInsert insert = new PendingInsert(row, remembered, new CompletableFuture<>());
        return queue.add(insert, List.of(row.message), insert.seq());
    }

    /** Stores a delayed message that may follow its key, and returns its row key. */
    public CompletableFuture<Long> putDelayed(
            int part, long dueMs, NewMessage message, RouteMark route, @Nullable Remembered remembered) {
        return put(new Row(part, dueMs, null, message, route), remembered);
    }

    private void store(List<PendingInsert> batch) {
        List<Long> seqs = insertIdempotently(batch);
        for (int i = 0; i < batch.size(); i++) {
            batch.get(i).seq().complete(seqs.get(i));
        }
    }

    /**
     * Inserts a batch so that a retry cannot duplicate it. If the database's response is lost, the batch was stored
     * either completely or not at all. A retry therefore looks for the batch before inserting it again.
     */
    private List<Long> insertIdempotently(List<PendingInsert> batch) {
        List<Row> rows = batch.stream().map(PendingInsert::row).toList();
        Optional<Remembered> first = batch.stream()
                .flatMap(each -> Stream.ofNullable(each.remembered))
                .findFirst();
        AtomicBoolean isTried = new AtomicBoolean();
        return session.callChange("storing delayed or transactional messages", connection -> {
            boolean isRepeat = isTried.getAndSet(true);
            if (isRepeat) {
                List<Long> found = find(connection, rows);
                if (found.size() == batch.size()) {
                    return found;
                }
            }
            if (first.isEmpty()) {
                return insert(connection, rows);
            }
            if (!dialect.isMySql() && !isRepeat) {
                return insertOnPostgres(connection, rows, batch);
            }
            // The rows of the requests conflict with an earlier attempt, even one that commits late or was cancelled.
            return SqlTransaction.run(connection, open -> {
                if (isRepeat) {
                    new SentRows(dialect).failIfHeld(open, first.get().request);
                }
                return dialect.isMySql() ? insertOnMySql(open, rows, batch) : insertOnPostgres(open, rows, batch);
            });
        });
    }

    /** Inserts the messages and their requests in one statement. */
    private List<Long> insertOnPostgres(Connection connection, List<Row> rows, List<PendingInsert> batch)
            throws SQLException {
        BulkRows<Row> messages = bulk(rows);
        List<Object> values = new ArrayList<>(messages.values(dialect, connection));
        values.addAll(new BulkRows<>(batch)
                .longs(each -> each.remembered == null ? null : each.remembered.request.high())
                .longs(each -> each.remembered == null ? null : each.remembered.request.low())
                .longs(each -> each.remembered == null ? null : each.remembered.request.windowMs())
                .ints(each -> each.remembered == null ? null : each.remembered.handle.partition())
                .texts(each -> each.remembered == null ? null : each.remembered.handle.afterSeq())
                .arrays(connection));
        String insert = "WITH w AS (" + INSERT + messages.source(dialect) + WITH_REQUESTS;
        return dialect.query(connection, insert, row -> row.getLong(1), values.toArray());
    }

    private List<Long> insertOnMySql(Connection connection, List<Row> rows, List<PendingInsert> batch)
            throws SQLException {
        List<Long> seqs = insert(connection, rows);
        Map<SentId, FirstSend> receipts = new LinkedHashMap<>();
        for (int i = 0; i < batch.size(); i++) {
            Remembered remembered = batch.get(i).remembered;
            if (remembered != null) {
                long seq = seqs.get(i);
                Optional<String> handle = Optional.of(seq + remembered.handle.afterSeq());
                receipts.put(remembered.request, new FirstSend(remembered.handle.partition(), seq, handle));
            }
        }
        new SentRows(dialect).addAll(connection, receipts);
        return seqs;
    }

    private List<Long> find(Connection connection, List<Row> batch) throws SQLException {
        List<Long> seqs = new ArrayList<>();
        String select = "SELECT seq FROM tern_waiting WHERE due = ? AND id = ? AND part = ? AND sent_at = ?";
        for (Row each : batch) {
            NewMessage message = each.message();
            Optional<Long> seq =
                    dialect.number(connection, select, each.dueMs(), message.id(), each.part(), message.sentMs());
            if (seq.isEmpty()) {
                return List.of();
            }
            seqs.add(seq.get());
        }
        return Collections.unmodifiableList(seqs);
    }

    private BulkRows<Row> bulk(List<Row> rows) {
        return new BulkRows<>(rows)
                .ints(Row::part)
                .longs(Row::dueMs)
                .texts(Row::half)
                .texts(row -> row.message.id())
                .longs(row -> row.message.sentMs())
                .texts(row -> row.message.props())
                .bytes(row -> row.message.body())
                .ints(row -> row.route.column());
    }

    /** Returns the keys of the new rows. */
    List<Long> insert(Connection connection, List<Row> batch) throws SQLException {
        return dialect.durably(connection, open -> insertRows(open, batch));
    }

    private List<Long> insertRows(Connection connection, List<Row> batch) throws SQLException {
        BulkRows<Row> rows = bulk(batch);
        String sql = dialect.sql(INSERT + rows.source(dialect));
        try (PreparedStatement statement = connection.prepareStatement(sql, new String[] {"seq"})) {
            Statements.bind(statement, rows.values(dialect, connection).toArray());
            statement.executeUpdate();
            List<Long> seqs = new ArrayList<>();
            try (ResultSet keys = statement.getGeneratedKeys()) {
                while (keys.next()) {
                    seqs.add(keys.getLong(1));
                }
            }
            return seqs.size() == batch.size() ? seqs : keysFrom(connection, seqs.get(0), batch);
        }
    }

    /**
     * Looks up the keys generated by a multi-row INSERT, because MariaDB's driver returns only the first key.
     *
     * <p>If another process has already moved a row to the log, the lookup misses that row. The row's message then gets
     * the first key instead. This is harmless: later statements match on both the key and the message id, so they
     * correctly find no row.
     */
    private List<Long> keysFrom(Connection connection, long first, List<Row> batch) throws SQLException {
        String select = "SELECT id, seq FROM tern_waiting WHERE seq >= ? AND id IN (?" + ", ?".repeat(batch.size() - 1)
                + ") ORDER BY seq";
        Map<String, Deque<Long>> seqs = new HashMap<>(); // applications may give several messages one id
        List<Object> values = new ArrayList<>(List.of(first));
        batch.forEach(each -> values.add(each.message().id()));
        dialect.query(connection, select, row -> Map.entry(row.getString(1), row.getLong(2)), values.toArray())
                .forEach(row -> seqs.computeIfAbsent(row.getKey(), id -> new ArrayDeque<>())
                        .add(row.getValue()));
        return batch.stream()
                .map(each -> Objects.requireNonNullElse(
                        seqs.getOrDefault(each.message().id(), new ArrayDeque<>())
                                .poll(),
                        first))
                .toList();
    }

    /**
     * Stores a message within the caller's transaction, on the caller's thread.
     *
     * @param connection not in auto-commit mode
     * @param half empty unless the row must stay out of the log
     */
    public void join(Connection connection, int part, NewMessage message, RouteMark route, String half) {
        join(connection, List.of(new Routed(part, message, route)), half);
    }

    /** A message with its partition. */
    public record Routed(int part, NewMessage message, RouteMark route) {}

    /** Stores several messages likewise, with one statement. */
    public void join(Connection connection, List<Routed> messages, String half) {
        dialect.checkSize(messages.stream().map(Routed::message).toList());
        List<@Nullable Object> values = new ArrayList<>();
        for (Routed each : messages) {
            NewMessage row = each.message;
            values.addAll(Arrays.asList(
                    each.part, each.route.column(), half, row.id(), row.sentMs(), row.props(), row.body()));
        }
        String insert = "INSERT INTO tern_waiting (part, asked, half, due, id, sent_at, props, body) VALUES "
                + String.join(", ", Collections.nCopies(messages.size(), "(?, ?, NULLIF(?, ''), $now, ?, ?, ?, ?)"));
        try {
            dialect.update(connection, insert, values.toArray());
        } catch (SQLException e) {
            throw SqlFailures.of("sending within a transaction", e);
        }
    }

    /**
     * A row that was inserted within a caller's transaction.
     *
     * @param seq         its key
     * @param transaction the id of that transaction on PostgreSQL; otherwise 0
     */
    public record JoinedRow(long seq, long transaction) {}

    /**
     * Stores a delayed message within the caller's transaction, on the caller's thread.
     *
     * @param connection not in auto-commit mode
     * @param dueMs its due time, by the database clock
     * @return the data needed for a recall
     */
    public JoinedRow joinDelayed(Connection connection, int part, long dueMs, NewMessage message, RouteMark route) {
        dialect.checkSize(List.of(message));
        try {
            long seq = insertDelayed(connection, part, dueMs, message, route);
            long transaction = dialect.isMySql()
                    ? 0
                    : dialect.number(connection, "SELECT txid_current()").orElseThrow();
            return new JoinedRow(seq, transaction);
        } catch (SQLException e) {
            throw SqlFailures.of("sending within a transaction", e);
        }
    }

    /** Returns the new row's key. */
    public long insertDelayed(Connection connection, int part, long dueMs, NewMessage message, RouteMark route)
            throws SQLException {
        return insert(connection, List.of(new Row(part, dueMs, null, message, route)))
                .get(0);
    }

    /** Commits a half message. Completes with false if it was already committed or rolled back. */
    public CompletableFuture<Boolean> commit(long seq, String id, RouteMark route) {
        return session.submitChange("committing message " + id, connection -> commit(connection, seq, id, route));
    }

    boolean commit(Connection connection, long seq, String id, RouteMark route) throws SQLException {
        String unmark = route.column() == 0 ? "" : ", props = " + RouteMark.PLAIN_PROPS;
        return decide(
                connection,
                "UPDATE tern_waiting SET half = NULL, due = $now, asked = " + route.column() + unmark,
                seq,
                id);
    }

    /** Deletes a half message. Completes with false if it was already committed or rolled back. */
    public CompletableFuture<Boolean> rollBack(long seq, String id) {
        return session.submitChange("rolling back message " + id, connection -> rollBack(connection, seq, id));
    }

    boolean rollBack(Connection connection, long seq, String id) throws SQLException {
        return decide(connection, "DELETE FROM tern_waiting", seq, id);
    }

    private boolean decide(Connection connection, String change, long seq, String id) throws SQLException {
        String update = change + " WHERE seq = ? AND id = ? AND half IS NOT NULL";
        return dialect.update(connection, update, seq, id) == 1;
    }
}
