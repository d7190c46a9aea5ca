package io.ternmq.jdbc.retention;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.state.Entry;
import io.ternmq.jdbc.state.EntryRows;
import io.ternmq.jdbc.topic.JdbcPartition;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Finds the offset up to which a partition must be trimmed to meet its retention time or size. Deletes no messages
 * itself. Immutable; runs on the thread that holds the connection.
 */
final class PartitionLimits {
    /** The namespace of the stored {@link Tally} entries, which are keyed by partition id. */
    static final String SIZES = "retention-size";

    private static final int ROWS = 5_000;
    static final String BYTES = "octet_length(body) + octet_length(props) + octet_length(id)";

    private final Dialect dialect;
    private final EntryRows entries;

    /** The total size of the messages from offset {@code first} (inclusive) to {@code end} (exclusive). */
    record Tally(long first, long end, long bytes) {}

    private record Value(long offset, long value) {}

    PartitionLimits(Dialect dialect) {
        this.dialect = dialect;
        this.entries = new EntryRows(dialect);
    }

    /**
     * Returns the offset after the last message that was stored before the time. A missing row is not treated as
     * expired.
     */
    long storedBefore(Connection connection, JdbcPartition part, long end, long timeMs) throws SQLException {
        long low = part.begin();
        long high = end;
        for (long probe = low; low < high; probe = (low + high) >>> 1) {
            List<Value> found = read(connection, part, "stored_at", probe, high, 1);
            if (!found.isEmpty() && found.get(0).value() < timeMs) {
                low = found.get(0).offset() + 1;
            } else {
                high = probe;
            }
        }
        return low;
    }

    /**
     * Returns the offset range and total size of the messages to keep. Starts from the stored tally, adds the new
     * messages, and drops the messages before {@code from}. Then drops the oldest messages, but keeps at least
     * {@code bytesMax} bytes. If time runs out, the tally is incomplete, so fewer messages are deleted.
     */
    Tally within(Connection connection, JdbcPartition part, long end, long from, long bytesMax, BooleanSupplier hasTime)
            throws SQLException {
        Tally tally = entries.get(connection, SIZES, Integer.toString(part.id()))
                .map(Entry::value)
                .map(text -> text.split(" ", -1))
                .map(fields ->
                        new Tally(Long.parseLong(fields[0]), Long.parseLong(fields[1]), Long.parseLong(fields[2])))
                .filter(stored -> stored.first() == part.begin() && stored.end() > from && stored.end() <= end)
                .orElse(new Tally(from, from, 0));
        long first = tally.first();
        long counted = tally.end();
        long bytes = tally.bytes();
        for (boolean mayContinue = true; counted < end && mayContinue; mayContinue = hasTime.getAsBoolean()) {
            long to = Math.min(Math.min(end, counted + ROWS), part.endOf(part.spanOf(counted)));
            String sum = "SELECT coalesce(sum(" + BYTES + "), 0)" + from(part, counted);
            bytes += dialect.number(connection, sum, part.id(), counted, to).orElseThrow();
            counted = to;
        }
        for (boolean mayContinue = true;
                mayContinue && (first < from || bytes > bytesMax);
                mayContinue &= hasTime.getAsBoolean()) {
            List<Value> sizes = read(connection, part, BYTES, first, counted, ROWS);
            mayContinue = !sizes.isEmpty();
            for (Value size : sizes) {
                mayContinue &= size.offset() < from || bytes - size.value() >= bytesMax;
                if (mayContinue) {
                    bytes -= size.value();
                    first = size.offset() + 1;
                }
            }
        }
        return new Tally(first, counted, bytes);
    }

    /** Stores a tally that starts at the partition's new first offset. */
    void store(Connection connection, JdbcPartition part, Tally tally) throws SQLException {
        String text = tally.first() + " " + tally.end() + " " + tally.bytes();
        entries.update(connection, SIZES, Integer.toString(part.id()), old -> Optional.of(text));
    }

    /** Reads a column for a range of offsets, but only from the log table that holds {@code from}. */
    private List<Value> read(Connection connection, JdbcPartition part, String column, long from, long to, int countMax)
            throws SQLException {
        String select = "SELECT pos, " + column + from(part, from) + " ORDER BY pos LIMIT " + countMax;
        return dialect.query(connection, select, row -> new Value(row.getLong(1), row.getLong(2)), part.id(), from, to);
    }

    /** Returns the clauses that select a range of offsets, from the log table that holds this one. */
    static String from(JdbcPartition part, long offset) {
        return " FROM " + part.spanOf(offset).table() + " WHERE part = ? AND pos >= ? AND pos < ?";
    }
}
