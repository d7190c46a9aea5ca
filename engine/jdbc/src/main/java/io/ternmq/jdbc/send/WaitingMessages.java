package io.ternmq.jdbc.send;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.SqlFailures;
import io.ternmq.jdbc.sql.Statements;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Stores delayed and half messages in {@code tern_waiting}, batching concurrent sends. Thread-safe. */
public final class WaitingMessages {

    private static final int BATCH_COUNT_MAX = 64;

    private static final int COLUMNS = 7;

    private final Session session;
    private final Dialect dialect;
    private final SendQueue<PendingInsert> queue;

    private record PendingInsert(
            int part, long dueMs, Optional<String> half, NewMessage message, CompletableFuture<Long> seq) {}

    public WaitingMessages(Session session, Dialect dialect) {
        this.session = session;
        this.dialect = dialect;
        this.queue = new SendQueue<>(session, dialect, BATCH_COUNT_MAX, this::store);
    }

    /**
     * Stores a message.
     *
     * @param part the destination partition
     * @param dueMs the due time or, for a half message, the time of its first check
     * @param half the producer group of a half message; empty for a delayed message
     * @return its row key
     */
    public CompletableFuture<Long> put(int part, long dueMs, Optional<String> half, NewMessage message) {
        PendingInsert insert = new PendingInsert(part, dueMs, half, message, new CompletableFuture<>());
        return queue.add(insert, List.of(message), insert.seq());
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
        AtomicBoolean isTried = new AtomicBoolean();
        return session.call("storing delayed or transactional messages", connection -> {
            if (isTried.getAndSet(true)) {
                List<Long> found = find(connection, batch);
                if (found.size() == batch.size()) {
                    return found;
                }
            }
            return insert(connection, batch);
        });
    }

    private List<Long> find(Connection connection, List<PendingInsert> batch) throws SQLException {
        List<Long> seqs = new ArrayList<>();
        String select =
                dialect.sql("SELECT seq FROM tern_waiting WHERE due = ? AND id = ? AND part = ? AND sent_at = ?");
        for (PendingInsert each : batch) {
            try (PreparedStatement statement = connection.prepareStatement(select)) {
                statement.setLong(1, each.dueMs());
                statement.setString(2, each.message().id());
                statement.setInt(3, each.part());
                statement.setLong(4, each.message().sentMs());
                try (ResultSet row = statement.executeQuery()) {
                    if (!row.next()) {
                        return List.of();
                    }
                    seqs.add(row.getLong(1));
                }
            }
        }
        return seqs;
    }

    private List<Long> insert(Connection connection, List<PendingInsert> batch) throws SQLException {
        StringBuilder text = new StringBuilder(
                dialect.sql("INSERT INTO tern_waiting (part, due, half, id, sent_at, props, body) VALUES "));
        for (int i = 0; i < batch.size(); i++) {
            text.append(i == 0 ? "" : ", ").append("(?, ?, ?, ?, ?, ?, ?)");
        }
        try (PreparedStatement statement = connection.prepareStatement(text.toString(), new String[] {"seq"})) {
            int index = 0;
            for (PendingInsert each : batch) {
                statement.setInt(index + 1, each.part());
                statement.setLong(index + 2, each.dueMs());
                statement.setString(index + 3, each.half().orElse(null));
                statement.setString(index + 4, each.message().id());
                statement.setLong(index + 5, each.message().sentMs());
                statement.setString(index + 6, each.message().props());
                statement.setBytes(index + 7, each.message().body());
                index += COLUMNS;
            }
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
     * <p>If another process has already moved a row to the log, the lookup misses it, and its message is given the
     * first key instead. This is harmless: later statements match on both the key and the message id, so they
     * correctly find no row.
     */
    private List<Long> keysFrom(Connection connection, long first, List<PendingInsert> batch) throws SQLException {
        String select = dialect.sql("SELECT id, seq FROM tern_waiting WHERE seq >= ? AND id IN (?"
                + ", ?".repeat(batch.size() - 1) + ") ORDER BY seq");
        Map<String, Deque<Long>> seqs = new HashMap<>(); // applications may give several messages one id
        try (PreparedStatement statement = connection.prepareStatement(select)) {
            statement.setLong(1, first);
            for (int i = 0; i < batch.size(); i++) {
                statement.setString(i + 2, batch.get(i).message().id());
            }
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    seqs.computeIfAbsent(rows.getString(1), id -> new ArrayDeque<>())
                            .add(rows.getLong(2));
                }
            }
        }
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
     */
    public void join(Connection connection, int part, long delayMs, NewMessage message) {
        dialect.checkSize(List.of(message));
        String insert = dialect.sql(
                "INSERT INTO tern_waiting (part, due, id, sent_at, props, body) VALUES (?, $now + ?, ?, ?, ?, ?)");
        try (PreparedStatement statement = connection.prepareStatement(insert)) {
            statement.setInt(1, part);
            statement.setLong(2, delayMs);
            statement.setString(3, message.id());
            statement.setLong(4, message.sentMs());
            statement.setString(5, message.props());
            statement.setBytes(6, message.body());
            statement.executeUpdate();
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
    public JoinedRow joinDelayed(Connection connection, int part, long dueMs, NewMessage message) {
        dialect.checkSize(List.of(message));
        try {
            PendingInsert row = new PendingInsert(part, dueMs, Optional.empty(), message, new CompletableFuture<>());
            long seq = insert(connection, List.of(row)).get(0);
            if (!dialect.family().equals("postgresql")) {
                return new JoinedRow(seq, 0);
            }
            try (PreparedStatement statement = connection.prepareStatement("SELECT txid_current()");
                    ResultSet transaction = statement.executeQuery()) {
                transaction.next();
                return new JoinedRow(seq, transaction.getLong(1));
            }
        } catch (SQLException e) {
            throw SqlFailures.of("sending within a transaction", e);
        }
    }

    /** Commits a half message. Completes with false if it was already committed or rolled back. */
    public CompletableFuture<Boolean> commit(long seq, String id) {
        return session.submit("committing message " + id, connection -> commit(connection, seq, id));
    }

    boolean commit(Connection connection, long seq, String id) throws SQLException {
        return decide(connection, "UPDATE tern_waiting SET half = NULL, due = $now", seq, id);
    }

    /** Deletes a half message. Completes with false if it was already committed or rolled back. */
    public CompletableFuture<Boolean> rollBack(long seq, String id) {
        return session.submit("rolling back message " + id, connection -> rollBack(connection, seq, id));
    }

    boolean rollBack(Connection connection, long seq, String id) throws SQLException {
        return decide(connection, "DELETE FROM tern_waiting", seq, id);
    }

    private boolean decide(Connection connection, String change, long seq, String id) throws SQLException {
        String update = dialect.sql(change + " WHERE seq = ? AND id = ? AND half IS NOT NULL");
        return Statements.update(connection, update, seq, id) == 1;
    }
}
