package io.ternmq.jdbc.retention;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.topic.JdbcPartition;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The overdue messages of a partition. A count continues the previous one, so that each message is read only once.
 *
 * @param first the first offset
 * @param end the offset after the last
 * @param bytes estimated, once a group has consumed some of the messages
 * @param oldestMs when the first was stored
 * @param cutoffMs no later message was stored before this time; 0 if the first count is unfinished
 */
record OverdueTally(long first, long end, long bytes, long oldestMs, long cutoffMs) {
    private static final int ROWS = 5_000;

    static OverdueTally startingAt(long offset) {
        return new OverdueTally(offset, offset, 0, 0, 0);
    }

    long messages() {
        return end - first;
    }

    /** Returns what remains of this tally if the hold starts at another offset. */
    OverdueTally from(long offset) {
        if (offset < first) {
            return startingAt(offset);
        }
        return offset >= end
                ? new OverdueTally(offset, offset, 0, 0, cutoffMs)
                : new OverdueTally(
                        offset, end, Math.round((double) bytes * (end - offset) / messages()), oldestMs, cutoffMs);
    }

    /** Adds the messages that were stored before a time. If time runs out, the result keeps the old cutoff. */
    OverdueTally countTo(
            Connection connection, Dialect dialect, JdbcPartition part, long timeMs, BooleanSupplier hasTime)
            throws SQLException {
        record Chunk(long end, long bytes, long oldestMs) {}
        long counted = end;
        long sum = bytes;
        long firstMs = oldestMs;
        if (messages() > 0) {
            String select = "SELECT stored_at" + PartitionLimits.from(part, first);
            firstMs = dialect.number(connection, select, part.id(), first, first + 1)
                    .orElse(oldestMs);
        }
        boolean isComplete;
        do {
            long to = Math.min(counted + ROWS, part.endOf(part.spanOf(counted)));
            String select = "SELECT coalesce(max(pos) + 1, 0), coalesce(sum(" + PartitionLimits.BYTES + "), 0),"
                    + " coalesce(min(stored_at), 0)" + PartitionLimits.from(part, counted) + " AND stored_at < ?";
            Chunk chunk = dialect.first(
                            connection,
                            select,
                            row -> new Chunk(row.getLong(1), row.getLong(2), row.getLong(3)),
                            part.id(),
                            counted,
                            to,
                            timeMs)
                    .orElseThrow();
            firstMs = counted == first ? chunk.oldestMs : firstMs;
            counted = Math.max(counted, chunk.end);
            sum += chunk.bytes;
            isComplete = counted < to;
        } while (!isComplete && hasTime.getAsBoolean());
        return new OverdueTally(first, counted, sum, firstMs, isComplete ? timeMs : cutoffMs);
    }

    /** Encodes a topic's tallies, with a line for each partition id. */
    static String text(Map<Integer, OverdueTally> tallies) {
        return tallies.entrySet().stream()
                .map(each -> each.getKey() + " " + each.getValue().text())
                .collect(Collectors.joining("\n"));
    }

    private String text() {
        return first + " " + end + " " + bytes + " " + oldestMs + " " + cutoffMs;
    }

    static Map<Integer, OverdueTally> parse(String text) {
        Map<Integer, OverdueTally> tallies = new HashMap<>();
        text.lines()
                .map(line -> Stream.of(line.split(" ", -1))
                        .mapToLong(Long::parseLong)
                        .toArray())
                .forEach(fields -> tallies.put(
                        (int) fields[0], new OverdueTally(fields[1], fields[2], fields[3], fields[4], fields[5])));
        return tallies;
    }
}
