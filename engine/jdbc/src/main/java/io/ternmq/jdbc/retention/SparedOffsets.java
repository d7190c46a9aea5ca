package io.ternmq.jdbc.retention;

import io.ternmq.jdbc.consume.StoredProgress;
import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.retention.PartitionSpans.Row;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.topic.DiscardRows;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.receive.RetryHold;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;

/** Finds the messages that the retention time spares, because a group is retrying them. Immutable. */
final class SparedOffsets {
    private final Dialect dialect;
    private final PartitionSpans spans;
    private final PartitionLimits limits;
    private final DiscardRows discards;
    private final LogTableReader log;

    SparedOffsets(Dialect dialect) {
        this.dialect = dialect;
        this.spans = new PartitionSpans(dialect);
        this.limits = new PartitionLimits(dialect);
        this.discards = new DiscardRows(dialect);
        this.log = new LogTableReader(dialect);
    }

    /** Returns the first spared offset, by the ids of the partitions {@code p} that match. */
    Map<Integer, Long> find(Connection connection, String condition, Object value) throws SQLException {
        Map<Integer, Long> firsts = underHold(connection, condition, value);
        String isRetryTopic = condition + " AND t.name LIKE ? ESCAPE '!'";
        for (Row row : spans.where(connection, isRetryTopic, value, JdbcNames.RETRY_PREFIX.replace("%", "!%") + "%")) {
            firsts.merge(row.part().id(), firstUnconsumedRetry(connection, row), Math::min);
        }
        return firsts;
    }

    /** Finds the messages that are retried in their partition, under a {@link RetryHold}. */
    private Map<Integer, Long> underHold(Connection connection, String condition, Object value) throws SQLException {
        record Claim(int part, StoredProgress progress, long nowMs) {}
        String select = "SELECT c.part, c.done, c.open, $now FROM $progress c JOIN tern_part p ON p.id = c.part"
                + " JOIN tern_grp g ON g.id = c.grp WHERE " + condition;
        Map<Integer, Long> firsts = new HashMap<>();
        for (Claim claim : dialect.query(
                connection,
                select,
                row -> new Claim(row.getInt(1), StoredProgress.of(row.getLong(2), row.getString(3)), row.getLong(4)),
                value)) {
            claim.progress.pending().stream()
                    .filter(each -> RetryHold.applies(each.attempts(), !each.isReleased(), each.untilMs(), claim.nowMs))
                    .forEach(each -> firsts.merge(claim.part, each.offset(), Math::min));
        }
        return firsts;
    }

    /**
     * The group has committed the offsets of the originals, so the copies in its retry topic must last as long as those
     * would have. Returns {@link Long#MAX_VALUE} if the default retention time applies.
     */
    private long firstUnconsumedRetry(Connection connection, Row retries) throws SQLException {
        JdbcPartition part = retries.part();
        String group = part.partition().topic().substring(JdbcNames.RETRY_PREFIX.length());
        String isConsumed = "p.id IN (SELECT c.part FROM $progress c JOIN tern_grp g ON g.id = c.grp WHERE g.name = ?)";
        long timeMs = spans.where(connection, isConsumed, group).stream()
                .mapToLong(row -> row.retention().timeMs())
                .reduce(TopicRetention.DEFAULT, Math::max);
        if (timeMs == TopicRetention.DEFAULT) {
            return Long.MAX_VALUE;
        }
        long committed = discards.committed(connection, retries.topic())
                .getOrDefault(group, Map.of())
                .getOrDefault(part.id(), 0L);
        long nowMs = dialect.number(connection, "SELECT $now").orElseThrow();
        long end = log.range(connection, part).end();
        return Math.max(committed, limits.storedBefore(connection, part, end, nowMs - timeMs));
    }
}
