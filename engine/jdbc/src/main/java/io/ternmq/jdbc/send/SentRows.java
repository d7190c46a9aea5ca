package io.ternmq.jdbc.send;

import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.SentId;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.protocol.send.JobOutcome;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Accesses the message ids in the deduplication windows. Immutable; runs on the thread that holds the connection. */
public final class SentRows {

    private static final String COLUMNS = "SELECT s.high, s.low, s.until <= $now, s.no, s.pos, s.handle FROM ";
    private static final String KEY = " WHERE high = ? AND low = ?";

    private final Dialect dialect;

    /**
     * The receipt of a message's original send.
     *
     * @param no the number of its partition
     */
    record FirstSend(
            int no,
            long offset,
            Optional<String> handle,
            @Nullable NewMessage justStored) {
        FirstSend(int no, long offset, Optional<String> handle) {
            this(no, offset, handle, null);
        }

        SendReceipt receipt(String topic, String id) {
            return new SendReceipt(id, new Partition(topic, JdbcTopics.BROKER, no), offset, handle);
        }
    }

    private record Row(List<Long> key, boolean isExpired, FirstSend first) {
        static Row of(ResultSet row) throws SQLException {
            return new Row(
                    List.of(row.getLong(1), row.getLong(2)),
                    row.getBoolean(3),
                    new FirstSend(row.getInt(4), row.getLong(5), Optional.ofNullable(row.getString(6))));
        }
    }

    public SentRows(Dialect dialect) {
        this.dialect = dialect;
    }

    /**
     * Returns the original sends of the ids that are still in their deduplication window, and deletes the expired ids.
     * Fails rather than wait if an application's transaction has locked one of the ids.
     */
    Map<SentId, FirstSend> find(Connection connection, Collection<SentId> ids) throws SQLException {
        Map<List<Long>, FirstSend> live = new HashMap<>();
        for (Row row : dialect.isMySql() ? lockOnMySql(connection, ids) : readOnPostgres(connection, ids)) {
            if (row.isExpired()) {
                dialect.deleteUnlocked(
                        connection,
                        "tern_sent",
                        Dialect.SENT_KEY,
                        "high = " + row.key().get(0) + " AND low = " + row.key().get(1) + " AND until <= $now");
            } else {
                live.put(row.key(), row.first());
            }
        }
        Map<SentId, FirstSend> found = new HashMap<>();
        ids.forEach(id -> found.compute(id, (same, none) -> live.get(List.of(id.high(), id.low()))));
        return found;
    }

    private List<Row> lockOnMySql(Connection connection, Collection<SentId> ids) throws SQLException {
        return dialect.query(connection, COLUMNS + lockedOnMySql(ids), Row::of);
    }

    /**
     * Returns the end of a query that locks the rows {@code s} of the ids, using a join that touches no other rows.
     * Because of NOWAIT, the query fails if an open transaction has inserted one of the ids.
     */
    static String lockedOnMySql(Collection<SentId> ids) {
        String keys = ids.stream()
                .map(id -> "SELECT " + id.high() + " AS high, " + id.low() + " AS low")
                .collect(Collectors.joining(" UNION ALL "));
        return "(" + keys + ") k STRAIGHT_JOIN tern_sent s FORCE INDEX (PRIMARY)"
                + " ON s.high = k.high AND s.low = k.low FOR UPDATE NOWAIT";
    }

    private List<Row> readOnPostgres(Connection connection, Collection<SentId> ids) throws SQLException {
        return dialect.query(
                connection,
                COLUMNS + "tern_sent s WHERE s.high = ANY (?)",
                Row::of,
                connection.createArrayOf("int8", ids.stream().map(SentId::high).toArray(Long[]::new)));
    }

    /** Makes the engine's own transaction fail rather than wait for an application's transaction that holds an id. */
    void failIfHeld(Connection connection, SentId id) throws SQLException {
        if (dialect.isMySql()) {
            lockOnMySql(connection, List.of(id));
        } else {
            dialect.update(connection, "SET LOCAL lock_timeout = '50ms'");
        }
    }

    /**
     * Records a message id within a transaction, unless the id is already in the deduplication window. Blocks while
     * another transaction is recording the same id.
     *
     * @return the original send if this one is a duplicate; otherwise empty
     */
    Optional<FirstSend> add(Connection connection, SentId id, int no, long offset) throws SQLException {
        String insert = "INSERT INTO tern_sent (high, low, until, no, pos) VALUES (?, ?, $now + ?, ?, ?)";
        // MySQL's plain reads would not see a row that was committed after the transaction's snapshot
        String select = COLUMNS + "tern_sent s" + KEY + (dialect.isMySql() ? " LOCK IN SHARE MODE" : "");
        while (!dialect.insertIfAbsent(connection, insert, id.high(), id.low(), id.windowMs(), no, offset)) {
            for (Row row : dialect.query(connection, select, Row::of, id.high(), id.low())) {
                if (!row.isExpired()) {
                    return Optional.of(row.first());
                }
                String delete = "DELETE FROM tern_sent" + KEY + " AND until <= $now";
                dialect.update(connection, delete, id.high(), id.low());
            }
        }
        return Optional.empty();
    }

    /** Like {@link #add}, for an id without a message. Returns whether it is new. */
    public boolean addIfAbsent(Connection connection, SentId id) throws SQLException {
        return add(connection, id, -1, -1).isEmpty();
    }

    /** Makes repeats of the calls that a sender has abandoned, in case they still arrive. */
    void endAbandoned(Connection connection, List<SentId> requests) throws SQLException {
        for (SentId request : requests) {
            failIfHeld(connection, request);
            var _ = add(connection, request, JobOutcome.SKIPPED.code(), -1);
        }
    }

    /** Records the receipts of new requests in one statement, which fails if one of them is known. */
    void addAll(Connection connection, Map<SentId, FirstSend> receipts) throws SQLException {
        List<Object> values = new ArrayList<>();
        receipts.forEach((id, first) -> values.addAll(List.of(
                id.high(),
                id.low(),
                id.windowMs(),
                first.no(),
                first.offset(),
                first.handle().orElseThrow())));
        String rows = String.join(", ", Collections.nCopies(receipts.size(), "(?, ?, $now + ?, ?, ?, ?)"));
        dialect.update(
                connection,
                "INSERT INTO tern_sent (high, low, until, no, pos, handle) VALUES " + rows,
                values.toArray());
    }

    /** Stores a delayed message's receipt in the row that {@link #add} has inserted. */
    void setReceipt(Connection connection, SentId id, long offset, String handle) throws SQLException {
        String update = "UPDATE tern_sent SET pos = ?, handle = ?" + KEY;
        dialect.update(connection, update, offset, handle, id.high(), id.low());
    }

    void forget(Connection connection, SentId id) throws SQLException {
        dialect.update(connection, "DELETE FROM tern_sent" + KEY, id.high(), id.low());
    }

    /**
     * Removes the id of a recalled delayed message from the deduplication window, so that the id can be used again.
     *
     * @param seq the key of the message in {@code tern_waiting}; its recall handle starts with this key
     */
    public void forgetDelayed(Connection connection, SentId id, long seq) throws SQLException {
        String delete = "DELETE FROM tern_sent" + KEY + " AND (handle LIKE ? OR handle LIKE ?)";
        dialect.update(connection, delete, id.high(), id.low(), seq + " %", seq + "/%");
    }
}
