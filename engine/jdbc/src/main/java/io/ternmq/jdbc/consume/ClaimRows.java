package io.ternmq.jdbc.consume;

import io.ternmq.Partition;
import io.ternmq.jdbc.sql.ClaimCheckpoint;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Statements;
import io.ternmq.jdbc.topic.JdbcTopics;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Accesses the rows that hold each group's progress and partition ownership. Immutable; runs on the thread that holds
 * the connection.
 */
final class ClaimRows {

    private final Dialect dialect;

    ClaimRows(Dialect dialect) {
        this.dialect = dialect;
    }

    /**
     * The ownership of a partition.
     *
     * @param owner the owning process, if any
     * @param epoch incremented on each change of owner and on each reset
     * @param done the committed offset
     */
    record Claim(Optional<String> owner, long epoch, long done) {}

    /** Returns a group's claims by partition id. */
    Map<Integer, Claim> of(Connection connection, int group) throws SQLException {
        Map<Integer, Claim> claims = new HashMap<>();
        String select = dialect.sql("SELECT part, owner, epoch, done FROM $progress WHERE grp = ?");
        try (PreparedStatement statement = connection.prepareStatement(select)) {
            statement.setInt(1, group);
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    claims.put(
                            rows.getInt(1),
                            new Claim(Optional.ofNullable(rows.getString(2)), rows.getLong(3), rows.getLong(4)));
                }
            }
        }
        return claims;
    }

    /**
     * A group's state in a partition at the time this process claimed the partition.
     *
     * @param checkpoint the last checkpoint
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
        put(connection, group, part, begin);
        dialect.mergeCheckpoint(connection, group, part);
        String update = dialect.sql("UPDATE tern_claim SET owner = ?, epoch = epoch + 1 WHERE grp = ? AND part = ?"
                + " AND (owner IS NULL OR owner = ? OR NOT EXISTS (SELECT 1 FROM $present p WHERE p.id = owner"
                + " AND p.until > $now))");
        try (PreparedStatement statement = connection.prepareStatement(update)) {
            statement.setString(1, process);
            statement.setInt(2, group);
            statement.setInt(3, part);
            statement.setString(4, process);
            if (statement.executeUpdate() == 0) {
                return null;
            }
        }
        String select = dialect.sql(
                "SELECT epoch, done, mark, open, noted FROM tern_claim" + " WHERE grp = ? AND part = ? AND owner = ?");
        try (PreparedStatement statement = connection.prepareStatement(select)) {
            statement.setInt(1, group);
            statement.setInt(2, part);
            statement.setString(3, process);
            try (ResultSet row = statement.executeQuery()) {
                return row.next()
                        ? new Claimed(
                                new ClaimCheckpoint(
                                        group, part, row.getLong(1), row.getLong(2), row.getLong(3), row.getString(4)),
                                row.getLong(5))
                        : null;
            }
        }
    }

    void put(Connection connection, int group, int part, long done) throws SQLException {
        String insert = dialect.insertIgnore("INSERT INTO tern_claim (grp, part, epoch, done, mark, open, noted)"
                + " VALUES (?, ?, 0, ?, ?, '', $now)");
        try (PreparedStatement statement = connection.prepareStatement(insert)) {
            statement.setInt(1, group);
            statement.setInt(2, part);
            statement.setLong(3, done);
            statement.setLong(4, done);
            statement.executeUpdate();
        }
    }

    /** Releases a partition, unless its epoch has changed. */
    void release(Connection connection, int group, int part, long epoch) throws SQLException {
        dialect.mergeCheckpoint(connection, group, part);
        String update = dialect.sql(
                "UPDATE tern_claim SET owner = NULL, epoch = epoch + 1 WHERE grp = ? AND part = ? AND epoch = ?");
        try (PreparedStatement statement = connection.prepareStatement(update)) {
            statement.setInt(1, group);
            statement.setInt(2, part);
            statement.setLong(3, epoch);
            statement.executeUpdate();
        }
    }

    /** Sets a group's committed offset. The epoch change fences the current owner, which restarts from that offset. */
    void set(Connection connection, int group, int part, long done) throws SQLException {
        put(connection, group, part, done);
        String update = dialect.sql("UPDATE tern_claim SET done = ?, mark = ?, open = '', epoch = epoch + 1,"
                + " noted = $now WHERE grp = ? AND part = ?");
        try (PreparedStatement statement = connection.prepareStatement(update)) {
            statement.setLong(1, done);
            statement.setLong(2, done);
            statement.setInt(3, group);
            statement.setInt(4, part);
            statement.executeUpdate();
        }
    }

    /** Returns the committed offsets by partition. */
    Map<Partition, Long> committedOffsets(Connection connection, int group) throws SQLException {
        Map<Partition, Long> done = new HashMap<>();
        String select = dialect.sql("SELECT t.name, p.no, c.done FROM $progress c JOIN tern_part p ON p.id = c.part"
                + " JOIN tern_topic t ON t.id = p.topic WHERE c.grp = ?");
        try (PreparedStatement statement = connection.prepareStatement(select)) {
            statement.setInt(1, group);
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    done.put(new Partition(rows.getString(1), JdbcTopics.BROKER, rows.getInt(2)), rows.getLong(3));
                }
            }
        }
        return done;
    }

    Map<Partition, GroupPosition> positions(Connection connection, int group) throws SQLException {
        Map<Partition, GroupPosition> positions = new HashMap<>();
        String select = dialect.sql("SELECT t.name, p.no, c.done, c.open FROM $progress c"
                + " JOIN tern_part p ON p.id = c.part JOIN tern_topic t ON t.id = p.topic WHERE c.grp = ?");
        try (PreparedStatement statement = connection.prepareStatement(select)) {
            statement.setInt(1, group);
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    UnackedText text = UnackedText.read(rows.getString(4), rows.getLong(3));
                    positions.put(
                            new Partition(rows.getString(1), JdbcTopics.BROKER, rows.getInt(2)),
                            new GroupPosition(
                                    text.next(),
                                    text.open().stream().map(each -> each.pos).toList()));
                }
            }
        }
        return positions;
    }

    /** Forgets stored acknowledgements, which would otherwise apply to the replayed messages. */
    void clearLateAcks(Connection connection, int group, int part) throws SQLException {
        int unused = Statements.update(
                connection, dialect.sql("DELETE FROM tern_answered WHERE grp = ? AND part = ?"), group, part);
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
