package io.ternmq.jdbc.consume;

import io.ternmq.BusyException;
import io.ternmq.InvalidRequestException;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.protocol.window.ParkedKey;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * A group's checkpoint in a partition, as administration sees it.
 *
 * @param next the first offset that was not delivered
 * @param pending the unacknowledged messages below {@code next}, in ascending order
 * @param parked further unacknowledged messages below {@code next}
 * @param header the header by which a fair group has parked its keys, or empty
 * @param isOrdered whether the pending messages are consumed in order
 */
public record StoredProgress(
        long next, List<Pending> pending, List<ParkedKey> parked, String header, boolean isOrdered) {
    /**
     * An unacknowledged message.
     *
     * @param attempts the delivery count
     * @param untilMs the end of its lease or its retry time, by the database clock
     * @param isReleased whether it waits for a retry, so that no consumer holds it
     */
    public record Pending(long offset, int attempts, long untilMs, boolean isReleased) {}

    /**
     * Parses a group's stored progress: {@code done} is the committed offset, and {@code open} lists the unacknowledged
     * messages.
     */
    public static StoredProgress of(long done, String open) {
        UnackedText text = UnackedText.read(open, done);
        return new StoredProgress(
                text.next(),
                text.open().stream()
                        .map(each -> new Pending(each.pos, each.attempts, each.dueMs, each.isReleased))
                        .toList(),
                text.parked().stream().filter(key -> !key.isEmpty()).toList(),
                text.header(),
                text.isOrdered());
    }

    public GroupPosition position() {
        return new GroupPosition(next, pending.stream().map(Pending::offset).toList(), parked, header);
    }

    /**
     * Acknowledges a message directly in the group's checkpoint row. This changes the epoch, which fences the
     * partition's owner. The owner then resumes from the updated row.
     *
     * @param begin the partition's first offset
     * @throws InvalidRequestException unless the message is unacknowledged or the next to be delivered
     * @throws BusyException if the claim changed meanwhile
     */
    static void skip(Connection connection, Dialect dialect, int group, int part, long begin, long offset)
            throws SQLException {
        new ClaimRows(dialect).put(connection, group, part, begin);
        dialect.mergeCheckpoint(connection, group, part);
        String key = " WHERE grp = " + group + " AND part = " + part;
        record Stored(long epoch, long mark, String open, long done) {}
        Stored stored = dialect
                .query(
                        connection,
                        "SELECT epoch, mark, open, done FROM tern_claim" + key,
                        row -> new Stored(row.getLong(1), row.getLong(2), row.getString(3), row.getLong(4)))
                .stream()
                .findFirst()
                .orElseThrow(StoredProgress::changed);
        UnackedText text = UnackedText.read(stored.open(), stored.done());
        List<UnackedMessage> left =
                text.open().stream().filter(each -> each.pos != offset).toList();
        long next = Math.max(begin, text.next());
        if (left.size() == text.open().size()) {
            requireNext(offset, next, text.parked());
            next++;
        }
        String update = "UPDATE tern_claim SET done = ?, mark = ?, open = ?, epoch = epoch + 1" + key
                + " AND epoch = ? AND open = ?";
        UnackedText after = new UnackedText(next, text.hiddenMs(), left, text.order());
        long mark = after.mark(Math.max(stored.mark(), next));
        if (dialect.update(connection, update, after.committed(), mark, after.write(), stored.epoch(), stored.open())
                == 0) {
            throw changed();
        }
    }

    /** Throws unless a message that is not in flight can be skipped. */
    public static void requireNext(long offset, long next, List<ParkedKey> parked) {
        if (!parked.isEmpty()) { // the range of a parked key cannot have a gap
            throw new InvalidRequestException("offset: " + offset
                    + " (expected: that of a delivered, unacknowledged message, since keys are parked)");
        }
        if (offset != next) {
            throw new InvalidRequestException("offset: " + offset + " (expected: " + next
                    + ", the group's next offset, or that of an unacknowledged message)");
        }
    }

    private static BusyException changed() {
        return new BusyException("the group's progress changed meanwhile; try again");
    }
}
