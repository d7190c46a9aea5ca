package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Stores acks, nacks and lease extensions for messages whose partition has moved to another process, so that the new
 * owner can apply them. Immutable; runs on the thread that holds the connection.
 */
record LateAcks(Dialect dialect) {

    /** The {@code untilMs} value of an acknowledged message. */
    static final long ACKED = Long.MAX_VALUE;

    /**
     * An ack, nack or lease extension that was made after the partition changed owner.
     *
     * @param untilMs the time until which the message is invisible, or {@link #ACKED}
     * @param attempt the delivery count
     */
    record LateAck(long untilMs, int attempt) {

        /** The row has no column for its kind, so a nack's time is rounded up to odd, and an extension's to even. */
        static LateAck nack(long untilMs, int attempt) {
            return new LateAck(untilMs | 1, attempt);
        }

        static LateAck extension(long untilMs, int attempt) {
            return new LateAck(untilMs + (untilMs & 1), attempt);
        }

        /** Version 0.3 does not round, so only groups with fair keys rely on this. */
        boolean isExtension() {
            return untilMs > 0 && (untilMs & 1) == 0;
        }
    }

    /**
     * The outcome of a dead-lettered message, or of a moved retry. It is stored even by the partition's owner, and not
     * before the copy, so a failover that loses the copy loses this row too.
     */
    static final LateAck DEAD_LETTERED = new LateAck(ACKED, -1);

    /** Stores the outcome of a message, replacing any outcome already stored for that message. */
    void put(Connection connection, int group, int part, long pos, LateAck ack) throws SQLException {
        // Never deleted in between: the owner would take a missing row for an expired lease.
        String insert = "INSERT INTO tern_answered (grp, part, pos, until, attempt) VALUES (?, ?, ?, ?, ?)";
        String update = "UPDATE tern_answered SET until = ?, attempt = ? WHERE grp = ? AND part = ? AND pos = ?";
        if (!dialect.insertIfAbsent(connection, insert, group, part, pos, ack.untilMs(), ack.attempt())) {
            dialect.update(connection, update, ack.untilMs(), ack.attempt(), group, part, pos);
        }
    }

    /** Returns the stored outcomes from the first to the last of the given offsets, which must be sorted. */
    Map<Long, LateAck> find(Connection connection, int group, int part, List<Long> offsets) throws SQLException {
        String select =
                "SELECT pos, until, attempt FROM tern_answered WHERE grp = ? AND part = ? AND pos >= ? AND pos <= ?";
        Statements.RowReader<Map.Entry<Long, LateAck>> ack =
                row -> Map.entry(row.getLong(1), new LateAck(row.getLong(2), row.getInt(3)));
        return dialect.map(connection, select, ack, group, part, offsets.get(0), offsets.get(offsets.size() - 1));
    }

    /**
     * Stores the outcome of a detached lease, unless the lease has ended. If a row's time is not after the delivery, the
     * row belongs to an earlier lease. An extension of the same attempt overrides the expiry that the lease names.
     */
    boolean putIfCurrent(Connection connection, DetachedLeases.Id lease, LateAck ack, long nowMs) throws SQLException {
        long untilMs = ack.untilMs();
        String insert = "INSERT INTO tern_answered (grp, part, pos, until, attempt)"
                + " SELECT c.grp, c.part, ?, ?, ? FROM $progress c WHERE c.grp = ? AND c.part = ? AND c.done <= ?";
        String update = "UPDATE tern_answered SET until = ?, attempt = ? WHERE grp = ? AND part = ? AND pos = ?"
                + " AND (until <= ? OR (until >= ? AND attempt = ? AND MOD(until, 2) = 0))";
        int group = lease.groupId();
        long pos = lease.pos();
        boolean isInTime = lease.dueMs() >= nowMs;
        long earlierMs = isInTime ? lease.takenMs() : Long.MIN_VALUE;
        Object[] values = {untilMs, ack.attempt(), group, lease.part(), pos, earlierMs, nowMs, lease.attempt()};
        return (isInTime
                        && dialect.insertIfAbsent(
                                connection, insert, pos, untilMs, ack.attempt(), group, lease.part(), pos))
                || dialect.update(connection, update, values) == 1;
    }

    /**
     * Acknowledges the messages that have no outcome yet. Returns the leases whose message is now acknowledged.
     *
     * @param leases unexpired, of one group and partition, by offset
     */
    List<DetachedLeases.Id> putAcks(Connection connection, List<DetachedLeases.Id> leases) throws SQLException {
        if (leases.isEmpty()) {
            return leases;
        }
        int group = leases.getFirst().groupId();
        int part = leases.getFirst().part();
        long committed = dialect.number(
                        connection, "SELECT done FROM $progress WHERE grp = ? AND part = ?", group, part)
                .orElse(Long.MAX_VALUE);
        List<DetachedLeases.Id> open =
                leases.stream().filter(lease -> lease.pos() >= committed).toList();
        if (open.isEmpty()) {
            return open;
        }
        String insert = open.stream()
                .map(lease ->
                        "(" + group + ", " + part + ", " + lease.pos() + ", " + ACKED + ", " + lease.attempt() + ")")
                .collect(Collectors.joining(
                        ", ", "INSERT INTO tern_answered (grp, part, pos, until, attempt) VALUES ", ""));
        if (dialect.update(connection, dialect.ignoringDuplicates(insert)) == open.size()) {
            return open;
        }
        Map<Long, LateAck> stored = find(
                connection,
                group,
                part,
                open.stream().map(DetachedLeases.Id::pos).toList());
        return open.stream()
                .filter(lease -> new LateAck(ACKED, lease.attempt()).equals(stored.get(lease.pos())))
                .toList();
    }

    /**
     * Returns the first dead-lettered offset that has neither a stored outcome nor a committed offset beyond it.
     *
     * @param epoch the caller's claim. The result is empty if it is outdated, because a reset deletes outcomes too
     * @param offsets sorted, and not empty
     */
    Optional<Long> firstLost(Connection connection, int group, int part, long epoch, List<Long> offsets)
            throws SQLException {
        Map<Long, LateAck> stored = find(connection, group, part, offsets);
        // Read second, because a row is deleted once the committed offset has passed it.
        long committed = dialect.number(
                        connection,
                        "SELECT done FROM $progress WHERE grp = ? AND part = ? AND epoch = ?",
                        group,
                        part,
                        epoch)
                .orElse(Long.MAX_VALUE);
        return offsets.stream()
                .filter(pos -> pos >= committed
                        && stored.getOrDefault(pos, new LateAck(0, 0)).untilMs() != ACKED)
                .findFirst();
    }

    /** Deletes a release before it is applied. The next delivery has the same count, and would seem released too. */
    boolean takeRelease(Connection connection, int group, int part, long pos) throws SQLException {
        return dialect.update(
                        connection,
                        "DELETE FROM tern_answered WHERE grp = ? AND part = ? AND pos = ? AND until = 0",
                        group,
                        part,
                        pos)
                == 1;
    }

    /** Deletes the outcomes of messages before the committed offset. */
    void purge(Connection connection, int group, int part) throws SQLException {
        String delete = "DELETE FROM tern_answered WHERE grp = ? AND part = ?"
                + " AND pos < (SELECT c.done FROM $progress c WHERE c.grp = ? AND c.part = ?)";
        dialect.update(connection, delete, group, part, group, part);
    }
}
