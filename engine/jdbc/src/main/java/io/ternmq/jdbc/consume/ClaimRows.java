package io.ternmq.jdbc.consume;

import io.ternmq.Partition;
import io.ternmq.jdbc.sql.ClaimCheckpoint;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Statements;
import io.ternmq.jdbc.topic.JdbcPartition;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Accesses the rows that hold each group's progress and partition ownership. Immutable; runs on the thread that holds
 * the connection.
 */
record ClaimRows(Dialect dialect) {

    /** A claim raises the epoch by a random step, so that it does not repeat one that a failover has lost. */
    private static final int EPOCH_STEP_MAX = 1 << 24;

    /**
     * The ownership of a partition.
     *
     * @param owner the owning process, if any
     * @param epoch raised on each change of owner and on each reset
     * @param done the committed offset
     */
    record Claim(Optional<String> owner, long epoch, long done) {}

    Map<Integer, Claim> of(Connection connection, int group) throws SQLException {
        Statements.RowReader<Map.Entry<Integer, Claim>> claim = row -> Map.entry(
                row.getInt(1), new Claim(Optional.ofNullable(row.getString(2)), row.getLong(3), row.getLong(4)));
        return dialect.map(connection, "SELECT part, owner, epoch, done FROM $progress WHERE grp = ?", claim, group);
    }

    /**
     * A group's state in a partition at the time this process claimed the partition.
     *
     * @param checkpointMs when the checkpoint was written
     */
    record Claimed(ClaimCheckpoint checkpoint, long checkpointMs) {}

    /**
     * Claims a partition that has no owner or whose owner's heartbeat has expired.
     *
     * @return null if another process owns it
     */
    @Nullable
    Claimed claim(Connection connection, int group, int part, long begin, String process) throws SQLException {
        startAtFirst(connection, group, part, begin);
        dialect.mergeCheckpoint(connection, group, part);
        String update = "UPDATE tern_claim SET owner = ?, epoch = epoch + ? WHERE grp = ? AND part = ?"
                + " AND (owner IS NULL OR owner = ? OR NOT EXISTS (SELECT 1 FROM $present p WHERE p.id = owner"
                + " AND p.until > $now))";
        int step = ThreadLocalRandom.current().nextInt(1, EPOCH_STEP_MAX);
        if (dialect.update(connection, update, process, step, group, part, process) == 0) {
            return null;
        }
        String select =
                "SELECT epoch, done, mark, open, noted FROM tern_claim WHERE grp = ? AND part = ? AND owner = ?";
        Statements.RowReader<Claimed> claimed = row -> new Claimed(
                new ClaimCheckpoint(group, part, row.getLong(1), row.getLong(2), row.getLong(3), row.getString(4)),
                row.getLong(5));
        return dialect.first(connection, select, claimed, group, part, process).orElse(null);
    }

    /** Does nothing if the group has an offset in the partition. */
    void startAtFirst(Connection connection, int group, int part, long begin) throws SQLException {
        if (put(connection, group, part, begin)) {
            new LateStartRows(dialect).remove(connection, part);
        }
    }

    /** Returns false if the group has an offset in the partition already. */
    boolean put(Connection connection, int group, int part, long done) throws SQLException {
        String insert =
                "INSERT INTO tern_claim (grp, part, epoch, done, mark, open, noted) VALUES (?, ?, 0, ?, ?, '', $now)";
        return dialect.insertIfAbsent(connection, insert, group, part, done, done);
    }

    /** Releases a partition, unless its epoch has changed. */
    void release(Connection connection, int group, int part, long epoch) throws SQLException {
        dialect.mergeCheckpoint(connection, group, part);
        String update =
                "UPDATE tern_claim SET owner = NULL, epoch = epoch + 1 WHERE grp = ? AND part = ? AND epoch = ?";
        dialect.update(connection, update, group, part, epoch);
    }

    /** Releases a partition with its final checkpoint, unless its epoch has changed. */
    void release(Connection connection, ClaimCheckpoint last) throws SQLException {
        String update = "UPDATE tern_claim SET done = ?, mark = ?, open = ?, noted = $now, owner = NULL,"
                + " epoch = epoch + 1 WHERE grp = ? AND part = ? AND epoch = ?";
        dialect.update(
                connection,
                update,
                last.committed(),
                last.limit(),
                last.unacked(),
                last.group(),
                last.part(),
                last.epoch());
    }

    /** Releases a partition, and makes the next owner deliver everything from the offset on. */
    void rewind(Connection connection, int group, int part, long epoch, long offset) throws SQLException {
        dialect.mergeCheckpoint(connection, group, part);
        String update = "UPDATE tern_claim SET mark = LEAST(done, ?), done = LEAST(done, ?), open = '', owner = NULL,"
                + " epoch = epoch + 1, noted = $now WHERE grp = ? AND part = ? AND epoch = ?";
        dialect.update(connection, update, offset, offset, group, part, epoch);
    }

    /** Sets a group's committed offset. The epoch change fences the current owner, which restarts from that offset. */
    void set(Connection connection, int group, int part, long done) throws SQLException {
        put(connection, group, part, done);
        String update = "UPDATE tern_claim SET done = ?, mark = ?, open = '', epoch = epoch + 1, noted = $now"
                + " WHERE grp = ? AND part = ?";
        dialect.update(connection, update, done, done, group, part);
    }

    /**
     * Reads a group's progress in each partition that it has consumed. The row reader gets the committed offset
     * ({@code done}) in the third column, and the unacknowledged messages ({@code open}) in the fourth.
     */
    <T> Map<Partition, T> progress(Connection connection, int group, Statements.RowReader<T> reader)
            throws SQLException {
        String select = "SELECT t.name, p.no, c.done, c.open FROM $progress c JOIN tern_part p ON p.id = c.part"
                + " JOIN tern_topic t ON t.id = p.topic WHERE c.grp = ?";
        return dialect.map(connection, select, row -> Map.entry(JdbcPartition.partition(row), reader.read(row)), group);
    }

    /** Reads what a group has delivered and not acknowledged in a topic, by partition id. */
    Map<Integer, UnackedText> unacked(Connection connection, int group, int topic) throws SQLException {
        String select =
                "SELECT c.part, c.done, c.open FROM $progress c JOIN tern_part p ON p.id = c.part WHERE c.grp = ? AND p.topic = ?";
        return dialect.map(
                connection,
                select,
                row -> Map.entry(row.getInt(1), UnackedText.read(row.getString(3), row.getLong(2))),
                group,
                topic);
    }

    /** Forgets stored acknowledgements, which would otherwise apply to the replayed messages. */
    void clearLateAcks(Connection connection, int group, int part) throws SQLException {
        dialect.update(connection, "DELETE FROM tern_answered WHERE grp = ? AND part = ?", group, part);
    }

    /** Clears the deduplication rows from an offset on, so that {@code once} processes those messages again. */
    void clearDeduplication(Connection connection, int group, int part, long from) throws SQLException {
        dialect.deleteUnlocked(
                connection,
                "tern_once",
                Dialect.ONCE_KEY,
                "grp = " + group + " AND part = " + part + " AND pos >= " + from);
    }
}
