package io.ternmq.jdbc.send;

import io.ternmq.BusyException;
import io.ternmq.jdbc.message.PropertiesJson;
import io.ternmq.jdbc.send.JobBatch.Job;
import io.ternmq.jdbc.send.JobBatch.Row;
import io.ternmq.jdbc.send.JobChange.Result;
import io.ternmq.jdbc.sql.BulkRows;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.SentId;
import io.ternmq.jdbc.sql.SqlFailures;
import io.ternmq.jdbc.topic.JdbcTopic;
import io.ternmq.protocol.message.PropertyNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The keyed jobs of a database. A job is a row of {@code tern_waiting}. Its key is a row of {@code tern_sent} that
 * points to it, expires when the job is due, and whose lock lets one transaction at a time use the key. Immutable; runs
 * on the thread that holds the connection.
 */
public record JobRows(Dialect dialect, WaitingMessages waiting) {
    private static final String BY_ID = " WHERE high = ? AND low = ?";
    private static final String INSERT = "INSERT INTO tern_sent (high, low, until, no, pos, handle) ";

    private static final Comparator<SentId> LOCK_ORDER =
            Comparator.comparingLong(SentId::high).thenComparingLong(SentId::low);

    /** Applies a request within an application's transaction. Blocks while another transaction holds the key. */
    Result join(Connection connection, JobChange change) throws SQLException {
        dialect.checkSize(List.of(change.message())); // first, because the application may commit after an exception
        return apply(connection, new JobLocks.Joined(dialect, connection), List.of(change))
                .get(0);
    }

    /**
     * Applies requests in their order, within the engine's own transaction. If another transaction uses one of the
     * keys, this fails with a lock timeout or a {@link BusyException}.
     */
    List<Result> applyAll(Connection connection, List<JobChange> changes) throws SQLException {
        return apply(connection, new JobLocks.Batched(dialect, connection), changes);
    }

    /** All transactions lock keys, then jobs, then ids, and the keys in one order, so that batches do not deadlock. */
    private List<Result> apply(Connection connection, JobLocks locks, List<JobChange> changes) throws SQLException {
        List<SentId> keys = changes.stream()
                .map(JobChange::key)
                .distinct()
                .sorted(LOCK_ORDER)
                .toList();
        Map<SentId, Row> rows = new HashMap<>();
        locks.keys(keys).forEach(row -> rows.put(row.id, row));
        long nowMs = dialect.number(connection, "SELECT $now").orElseThrow();
        Map<SentId, Job> stored = new HashMap<>();
        for (SentId key : keys) {
            Row row = rows.computeIfAbsent(key, Row::new);
            row.isChanged = !row.isStored; // only its insert shows that no other transaction has used the key
            if (row.untilMs > nowMs) {
                stored.put(key, row.storedJob());
            }
        }
        if (!stored.isEmpty()) {
            locks.jobs(stored.values());
        }
        Set<SentId> ids = ids(changes, stored);
        if (!ids.isEmpty()) {
            locks.ids(ids).forEach(row -> rows.putIfAbsent(row.id, row));
            ids.forEach(id -> rows.computeIfAbsent(id, Row::new));
        }

        var batch = new JobBatch(nowMs, rows, stored);
        List<Result> results = new ArrayList<>();
        for (JobChange change : changes) {
            results.add(batch.decide(change));
        }
        insert(connection, List.copyOf(batch.added()));
        if (!batch.removed().isEmpty()) {
            locks.delete(batch.removed());
        }
        writeChanged(connection, rows.values());
        return results;
    }

    /** Returns the requests and message ids that the changes may read or write. */
    private static Set<SentId> ids(List<JobChange> changes, Map<SentId, Job> stored) {
        Set<SentId> ids = new LinkedHashSet<>();
        for (JobChange change : changes) {
            if (change.requestId() != null) {
                ids.add(change.requestId().row());
            }
            if (change.messageId() != null) {
                ids.add(change.messageId().row());
            }
            change.abandonedIds().forEach(id -> ids.add(id.row()));
            Job job = stored.get(change.key());
            if (job != null && change.request().outcome(true).removesPending()) {
                ids.addAll(JobChange.messageIds(change.topic(), change.request().key(), job.messageId));
            }
        }
        return ids;
    }

    private void insert(Connection connection, List<Job> jobs) throws SQLException {
        if (jobs.isEmpty()) {
            return;
        }
        List<WaitingMessages.Row> rows = new ArrayList<>();
        for (Job job : jobs) {
            JobChange change = Objects.requireNonNull(job.change);
            rows.add(new WaitingMessages.Row(change.part(), job.dueMs, null, change.message(), change.route()));
        }
        List<Long> seqs = waiting.insert(connection, rows);
        for (int i = 0; i < jobs.size(); i++) {
            jobs.get(i).seq = seqs.get(i);
        }
    }

    private void writeChanged(Connection connection, Collection<Row> rows) throws SQLException {
        Map<Boolean, List<Row>> byIsStored = rows.stream()
                .filter(row -> row.isChanged)
                .sorted(Comparator.comparing(row -> row.id, LOCK_ORDER))
                .collect(Collectors.partitioningBy(row -> row.isStored));
        String replace = Stream.of("until", "no", "pos", "handle")
                .map(column -> column + " = " + (dialect.isMySql() ? "VALUES(" + column + ")" : "EXCLUDED." + column))
                .collect(Collectors.joining(", "));
        try {
            write(dialect, connection, byIsStored.getOrDefault(false, List.of()), "");
        } catch (SQLException e) {
            if (SqlFailures.isDuplicateKey(e)) {
                throw new BusyException("job key: another transaction has just added it; try again", e);
            }
            throw e;
        }
        write(dialect, connection, byIsStored.getOrDefault(true, List.of()), onConflict(dialect) + replace);
    }

    /** @param onConflict empty to fail if one of the rows exists */
    static void write(Dialect dialect, Connection connection, List<Row> rows, String onConflict) throws SQLException {
        if (rows.isEmpty()) {
            return;
        }
        BulkRows<Row> bulk = new BulkRows<>(rows)
                .longs(row -> row.id.high())
                .longs(row -> row.id.low())
                .longs(row -> row.untilMs)
                .ints(row -> row.no)
                .longs(Row::pos)
                .texts(row -> row.handle);
        dialect.update(
                connection,
                INSERT + bulk.source(dialect) + onConflict,
                bulk.values(dialect, connection).toArray());
    }

    /** Returns the start of an upsert's assignments. */
    static String onConflict(Dialect dialect) {
        return dialect.isMySql() ? " ON DUPLICATE KEY UPDATE " : " ON CONFLICT (high, low) DO UPDATE SET ";
    }

    /**
     * If a delayed message is a keyed job, locks it and lets the application reuse its id. Call before deleting it, in
     * the same transaction.
     */
    public static void forgetId(Dialect dialect, Connection connection, JdbcTopic topic, JdbcRecallHandle handle)
            throws SQLException {
        String select = "SELECT props FROM tern_waiting WHERE seq = ? AND id = ? AND half IS NULL FOR UPDATE";
        for (String props : dialect.query(connection, select, row -> row.getString(1), handle.seq(), handle.id())) {
            String key = PropertiesJson.read(props).get(PropertyNames.JOB_KEY);
            if (key != null) {
                forgetId(dialect, connection, topic, key, handle.id(), handle.seq());
            }
        }
    }

    /**
     * Expires the id that points to this job. An id that version 0.4 has stored points nowhere, and stays, because it
     * also stands for its request.
     */
    private static void forgetId(
            Dialect dialect, Connection connection, JdbcTopic topic, String key, String messageId, long seq)
            throws SQLException {
        String expire = INSERT + "VALUES (?, ?, 0, -1, 0, '')" + onConflict(dialect)
                + "until = CASE WHEN tern_sent.pos = ? THEN 0 ELSE tern_sent.until END";
        for (SentId id : JobChange.messageIds(topic, key, messageId)) {
            dialect.update(connection, expire, id.high(), id.low(), seq);
        }
    }

    /** If a delayed message is a keyed job, keeps its key at least until this time. Call before postponing it. */
    static void keepKey(Dialect dialect, Connection connection, long seq, long untilMs) throws SQLException {
        String select = "SELECT p.topic, w.props FROM tern_waiting w JOIN tern_part p ON p.id = w.part WHERE w.seq = ?";
        for (var row : dialect.query(connection, select, each -> Map.entry(each.getInt(1), each.getString(2)), seq)) {
            String key = PropertiesJson.read(row.getValue()).get(PropertyNames.JOB_KEY);
            if (key != null) {
                SentId id = JobChange.keyId(row.getKey(), key);
                String update = "UPDATE tern_sent SET until = GREATEST(until, ?)" + BY_ID + " AND pos = ?";
                dialect.update(connection, update, untilMs, id.high(), id.low(), seq);
            }
        }
    }
}
