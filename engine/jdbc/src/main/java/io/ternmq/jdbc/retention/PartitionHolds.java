package io.ternmq.jdbc.retention;

import io.ternmq.jdbc.consume.LateStartRows;
import io.ternmq.jdbc.consume.StoredProgress;
import io.ternmq.jdbc.retention.PartitionSpans.Row;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.topic.DiscardRows;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.ResolvedMarks;
import io.ternmq.protocol.receive.RetryHold;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first message of each partition that somebody is still owed. Only a topic's own limit deletes that message
 * or a later one. Runs on the thread that holds the connection.
 */
record PartitionHolds(Dialect dialect) {

    /**
     * @param offset the first message that is owed; {@link Long#MAX_VALUE} if the partition has no holder
     * @param group the group that has not passed it; null if all have, or there is none
     * @param isBacklog false for unresolved dead letters, and for a topic that waits for its first group
     */
    record Hold(long offset, @Nullable String group, boolean isBacklog) {
        static final Hold NONE = new Hold(Long.MAX_VALUE, null, false);
    }

    /**
     * Returns the holds by partition id.
     *
     * @param condition matches at least all partitions {@code p} of the rows' topics
     */
    Map<Integer, Hold> find(Connection connection, List<Row> rows, String condition) throws SQLException {
        return rows.isEmpty()
                ? Map.of()
                : find(connection, rows, condition, new DiscardRows(dialect).committedByTopic(connection, condition));
    }

    /** @param offsets the committed offsets by topic id, group name and partition id */
    Map<Integer, Hold> find(
            Connection connection,
            List<Row> rows,
            String condition,
            Map<Integer, Map<String, Map<Integer, Long>>> offsets)
            throws SQLException {
        var starts = new LateStartRows(dialect);
        Map<Integer, Long> late = starts.read(connection, condition);
        Map<Integer, Hold> holds = new HashMap<>();
        for (Row row : rows) {
            JdbcPartition part = row.part();
            Hold hold = slowest(connection, part, offsets.getOrDefault(row.topic(), Map.of()));
            boolean isLate = late.getOrDefault(part.id(), 0L) > part.begin();
            if (isLate && hold.offset == part.begin()) {
                starts.remove(connection, part.id());
            } else if (isLate || hold.group == null) {
                hold = withoutDelivery(connection, row, hold);
            }
            holds.put(part.id(), hold);
        }
        return holds;
    }

    /** A group with an offset in one partition holds all others, and a retry topic's group needs no offset. */
    private Hold slowest(Connection connection, JdbcPartition part, Map<String, Map<Integer, Long>> offsets)
            throws SQLException {
        Map<String, Map<Integer, Long>> groups = new TreeMap<>(offsets);
        String topic = part.partition().topic();
        if (topic.startsWith(JdbcNames.RETRY_PREFIX)) {
            String owner = topic.substring(JdbcNames.RETRY_PREFIX.length());
            if (!groups.containsKey(owner)
                    && dialect.number(connection, "SELECT id FROM tern_grp WHERE name = ?", owner)
                            .isPresent()) {
                groups.put(owner, Map.of());
            }
        }
        Hold slowest = Hold.NONE;
        for (Map.Entry<String, Map<Integer, Long>> group : groups.entrySet()) {
            long offset = Math.max(part.begin(), group.getValue().getOrDefault(part.id(), 0L));
            if (offset < slowest.offset) {
                slowest = new Hold(offset, group.getKey(), true);
            }
        }
        return slowest;
    }

    /** Returns the hold on a partition whose first message no group has received, or will receive. */
    private Hold withoutDelivery(Connection connection, Row row, Hold ofGroups) throws SQLException {
        JdbcPartition part = row.part();
        boolean isDeadLetters = JdbcNames.isDeadLetterTopic(part.partition().topic());
        if (row.retention().untilConsumed()) {
            return new Hold(part.begin(), null, ofGroups.isBacklog && !isDeadLetters);
        }
        long unresolved = isDeadLetters ? ResolvedMarks.firstUnresolved(connection, dialect, part) : Long.MAX_VALUE;
        return unresolved < ofGroups.offset ? new Hold(unresolved, null, false) : ofGroups;
    }

    /** Returns the first message under a {@link RetryHold}, which even a topic's time limit spares, by partition id. */
    Map<Integer, Long> retried(Connection connection, int topic) throws SQLException {
        record Claim(int part, StoredProgress progress, long nowMs) {}
        String select = "SELECT c.part, c.done, c.open, $now FROM $progress c JOIN tern_part p ON p.id = c.part"
                + " JOIN tern_grp g ON g.id = c.grp WHERE p.topic = ?";
        Map<Integer, Long> firsts = new HashMap<>();
        for (Claim claim : dialect.query(
                connection,
                select,
                row -> new Claim(row.getInt(1), StoredProgress.of(row.getLong(2), row.getString(3)), row.getLong(4)),
                topic)) {
            claim.progress.pending().stream()
                    .filter(each -> RetryHold.applies(each.attempts(), !each.isReleased(), each.untilMs(), claim.nowMs))
                    .forEach(each -> firsts.merge(claim.part, each.offset(), Math::min));
        }
        return firsts;
    }
}
