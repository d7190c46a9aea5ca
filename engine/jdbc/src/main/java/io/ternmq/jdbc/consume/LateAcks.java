package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Statements;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;

/**
 * Stores acks, nacks and lease extensions for messages whose partition has moved to another process, so that the new
 * owner can apply them. Immutable; runs on the thread that holds the connection.
 */
final class LateAcks {

    /** The {@code untilMs} value of an acknowledged message. */
    static final long ACKED = Long.MAX_VALUE;

    private final Dialect dialect;

    LateAcks(Dialect dialect) {
        this.dialect = dialect;
    }

    /**
     * An ack, nack or lease extension that was made after the partition changed owner.
     *
     * @param untilMs the time until which the message is invisible, or {@link #ACKED}
     * @param attempt the delivery count
     */
    record LateAck(long untilMs, int attempt) {}

    /** Stores the outcome of a message, replacing any outcome already stored for that message. */
    void put(Connection connection, int group, int part, long pos, LateAck ack) throws SQLException {
        String delete = dialect.sql("DELETE FROM tern_answered WHERE grp = ? AND part = ? AND pos = ?");
        try (PreparedStatement statement = connection.prepareStatement(delete)) {
            statement.setInt(1, group);
            statement.setInt(2, part);
            statement.setLong(3, pos);
            statement.executeUpdate();
        }
        String insert = dialect.insertIgnore(
                "INSERT INTO tern_answered (grp, part, pos, until, attempt) VALUES (?, ?, ?, ?, ?)");
        try (PreparedStatement statement = connection.prepareStatement(insert)) {
            statement.setInt(1, group);
            statement.setInt(2, part);
            statement.setLong(3, pos);
            statement.setLong(4, ack.untilMs());
            statement.setInt(5, ack.attempt());
            statement.executeUpdate();
        }
    }

    Map<Long, LateAck> find(Connection connection, int group, int part, long from, long to) throws SQLException {
        Map<Long, LateAck> acks = new HashMap<>();
        String select = dialect.sql(
                "SELECT pos, until, attempt FROM tern_answered WHERE grp = ? AND part = ? AND pos >= ? AND pos <= ?");
        try (PreparedStatement statement = connection.prepareStatement(select)) {
            statement.setInt(1, group);
            statement.setInt(2, part);
            statement.setLong(3, from);
            statement.setLong(4, to);
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    acks.put(rows.getLong(1), new LateAck(rows.getLong(2), rows.getInt(3)));
                }
            }
        }
        return acks;
    }

    /**
     * Stores the outcome of a detached lease, unless the lease was already settled or replaced. Two kinds of stored
     * outcome do not count: one from before the delivery, which belongs to an earlier lease, and one equal to the
     * lease's expiry, which is the extension that created this lease.
     */
    boolean putIfCurrent(Connection connection, DetachedLeases.Id lease, long untilMs) throws SQLException {
        String insert = dialect.insertIgnore("INSERT INTO tern_answered (grp, part, pos, until, attempt)"
                + " SELECT c.grp, c.part, ?, ?, ? FROM $progress c WHERE c.grp = ? AND c.part = ? AND c.done <= ?");
        String update = dialect.sql("UPDATE tern_answered SET until = ?, attempt = ?"
                + " WHERE grp = ? AND part = ? AND pos = ? AND (until <= ? OR until = ?)");
        return Statements.update(
                                connection,
                                insert,
                                lease.pos(),
                                untilMs,
                                lease.attempt(),
                                lease.groupId(),
                                lease.part(),
                                lease.pos())
                        == 1
                || Statements.update(
                                connection,
                                update,
                                untilMs,
                                lease.attempt(),
                                lease.groupId(),
                                lease.part(),
                                lease.pos(),
                                lease.takenMs(),
                                lease.dueMs())
                        == 1;
    }

    /** Deletes the outcomes of messages before the committed offset. */
    void purge(Connection connection, int group, int part) throws SQLException {
        String delete = dialect.sql("DELETE FROM tern_answered WHERE grp = ? AND part = ?"
                + " AND pos < (SELECT c.done FROM $progress c WHERE c.grp = ? AND c.part = ?)");
        int unused = Statements.update(connection, delete, group, part, group, part);
    }
}
