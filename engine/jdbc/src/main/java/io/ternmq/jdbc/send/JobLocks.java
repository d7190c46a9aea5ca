package io.ternmq.jdbc.send;

import io.ternmq.jdbc.send.JobBatch.Job;
import io.ternmq.jdbc.send.JobBatch.Row;
import io.ternmq.jdbc.sql.BulkRows;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.SentId;
import io.ternmq.jdbc.sql.Statements.RowReader;
import io.ternmq.jdbc.sql.WaitingKey;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Locks and reads the rows of keyed jobs, for one transaction. The engine's own transaction reads many rows at once,
 * and fails rather than wait long. An application's transaction waits, and uses only plain statements by primary key.
 */
sealed interface JobLocks {
    String SENT_COLUMNS = "SELECT s.high, s.low, s.until, s.no, s.pos, s.handle FROM ";

    /**
     * Returns the stored rows of the keys. A missing key is not locked, so the caller must insert it before it commits.
     *
     * @param keys sorted
     */
    List<Row> keys(List<SentId> keys) throws SQLException;

    /** Returns the stored rows of requests and message ids. */
    List<Row> ids(Collection<SentId> ids) throws SQLException;

    /**
     * Sets the due times of the jobs that still wait. The lock holds a job back until the transaction ends, so a job
     * for whose sake a send was skipped sees that transaction's changes.
     */
    void jobs(Collection<Job> jobs) throws SQLException;

    /** @param jobs locked by {@link #jobs} */
    void delete(List<Job> jobs) throws SQLException;

    private static Row read(ResultSet row) throws SQLException {
        var id = new SentId(row.getLong(1), row.getLong(2), 0);
        return new Row(id, row.getLong(3), row.getInt(4), row.getLong(5), row.getString(6));
    }

    /** An upsert locks exactly one row, whether it existed or not. Reading a missing one would lock a gap in InnoDB. */
    private static void reserve(Dialect dialect, Connection connection, List<SentId> ids) throws SQLException {
        JobRows.write(
                dialect,
                connection,
                ids.stream().map(Row::new).toList(),
                JobRows.onConflict(dialect) + "no = tern_sent.no");
    }

    /** For an application's transaction. */
    record Joined(Dialect dialect, Connection connection) implements JobLocks {
        @Override
        public List<Row> keys(List<SentId> keys) throws SQLException {
            return ids(keys);
        }

        @Override
        public List<Row> ids(Collection<SentId> ids) throws SQLException {
            String select = SENT_COLUMNS + "tern_sent s WHERE high = ? AND low = ? FOR UPDATE";
            List<Row> rows = new ArrayList<>();
            for (SentId id : ids) {
                reserve(dialect, connection, List.of(id));
                rows.addAll(dialect.query(connection, select, JobLocks::read, id.high(), id.low()));
            }
            return rows;
        }

        @Override
        public void jobs(Collection<Job> jobs) throws SQLException {
            String select = "SELECT due FROM tern_waiting WHERE seq = ? AND id = ? FOR UPDATE";
            for (Job job : jobs) {
                job.dueMs = dialect.number(connection, select, job.seq, job.messageId)
                        .orElse(0L);
            }
        }

        @Override
        public void delete(List<Job> jobs) throws SQLException {
            for (Job job : jobs) {
                dialect.update(connection, "DELETE FROM tern_waiting WHERE seq = ?", job.seq);
            }
        }
    }

    /** For the engine's own transaction, which runs at READ COMMITTED and so locks no gaps. */
    final class Batched implements JobLocks {
        private final Dialect dialect;
        private final Connection connection;
        private final Map<Long, Locked> locked = new HashMap<>();

        private record Locked(WaitingKey key, String id, long dueMs) {}

        Batched(Dialect dialect, Connection connection) {
            this.dialect = dialect;
            this.connection = connection;
        }

        /** InnoDB has no short lock timeout for an insert, so missing keys are reserved directly after the check. */
        @Override
        public List<Row> keys(List<SentId> keys) throws SQLException {
            if (!dialect.isMySql()) {
                // A batch gives up sooner, because it is split and tried again until the held key is alone.
                dialect.update(connection, "SET LOCAL lock_timeout = '" + (keys.size() == 1 ? 50 : 10) + "ms'");
                return ids(keys);
            }
            List<Row> rows = ids(keys);
            if (rows.size() == keys.size()) {
                return rows;
            }
            reserve(dialect, connection, keys);
            return ids(keys);
        }

        @Override
        public List<Row> ids(Collection<SentId> ids) throws SQLException {
            if (dialect.isMySql()) {
                return dialect.query(connection, SENT_COLUMNS + SentRows.lockedOnMySql(ids), JobLocks::read);
            }
            return dialect.queryByIndex(
                    connection,
                    SENT_COLUMNS + "tern_sent s WHERE s.high = ANY (?) ORDER BY s.high, s.low FOR UPDATE",
                    JobLocks::read,
                    new BulkRows<>(List.copyOf(ids))
                            .longs(SentId::high)
                            .arrays(connection)
                            .toArray());
        }

        @Override
        public void jobs(Collection<Job> jobs) throws SQLException {
            String columns = "SELECT w.seq, " + dialect.waitingStamp("w") + ", w.id, w.due FROM ";
            RowReader<Locked> reader =
                    row -> new Locked(new WaitingKey(row.getLong(1), row.getLong(2)), row.getString(3), row.getLong(4));
            List<Locked> rows;
            if (dialect.isMySql()) {
                String seqs = jobs.stream()
                        .map(job -> "SELECT " + job.seq + " AS seq")
                        .collect(Collectors.joining(" UNION ALL "));
                String join = "(" + seqs + ") k STRAIGHT_JOIN tern_waiting w FORCE INDEX (PRIMARY) ON w.seq = k.seq";
                rows = dialect.query(connection, columns + join + " FOR UPDATE NOWAIT", reader);
            } else {
                List<Object> seqs =
                        new BulkRows<>(List.copyOf(jobs)).longs(job -> job.seq).arrays(connection);
                String select = columns + "tern_waiting w WHERE w.seq = ANY (?) FOR UPDATE";
                rows = dialect.queryByIndex(connection, select, reader, seqs.toArray());
            }
            rows.forEach(row -> locked.put(row.key.seq(), row));
            for (Job job : jobs) {
                Locked row = locked.get(job.seq);
                job.dueMs = row != null && row.id.equals(job.messageId) ? row.dueMs : 0;
            }
        }

        @Override
        public void delete(List<Job> jobs) throws SQLException {
            List<WaitingKey> keys = jobs.stream()
                    .map(job -> Objects.requireNonNull(locked.get(job.seq)).key)
                    .toList();
            int count = dialect.deleteWaiting(connection, keys);
            if (count != keys.size()) {
                throw new IllegalStateException("deleted jobs: " + count + " (expected: " + keys.size() + ")");
            }
        }
    }
}
