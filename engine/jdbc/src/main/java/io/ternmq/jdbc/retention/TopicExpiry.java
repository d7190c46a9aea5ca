package io.ternmq.jdbc.retention;

import io.ternmq.BusyException;
import io.ternmq.admin.common.DiscardReason;
import io.ternmq.admin.problem.RetentionRules.Loss;
import io.ternmq.jdbc.consume.SubscriptionRows;
import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.read.ReadHistory.Sample;
import io.ternmq.jdbc.retention.PartitionHolds.Hold;
import io.ternmq.jdbc.retention.PartitionSpans.Row;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.SqlTransaction;
import io.ternmq.jdbc.state.Entry;
import io.ternmq.jdbc.state.EntryRows;
import io.ternmq.jdbc.topic.DeletedPartitions;
import io.ternmq.jdbc.topic.DiscardRows;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.StoredAttributes;
import io.ternmq.protocol.attribute.TopicRetention;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;

/**
 * Deletes the messages of single topics: by their own retention, by a purge, or once their holds have ended.
 * Any number of processes may do this concurrently, but only the holder of the retention lease may pin and unpin
 * partitions (see {@link PartitionSpans}). Immutable; runs on the thread that holds the connection.
 */
public final class TopicExpiry {
    /**
     * The namespace of the entries that mark partitions whose expired rows are still to be deleted. The key is the
     * partition id.
     */
    private static final String TRIMMED = "retention-trimmed";

    private static final long SLICE_NANOS = Duration.ofMillis(250).toNanos();

    /** Longer than a slice, because each call reads all offsets again. */
    private static final long PINNING_NANOS = Duration.ofSeconds(5).toNanos();

    /** The partitions that one transaction pins. Sends to them wait for its end. */
    private static final int PINS_MAX = 100;

    private static final int ROWS = 1_000;
    private static final int TRIES_MAX = 10;

    private final Dialect dialect;
    private final RetentionRows stored;
    private final LongSupplier nanoTime;
    private final PartitionSpans spans;
    private final PartitionLimits limits;
    private final PartitionHolds holds;
    private final ExpiredRows expired;
    private final DiscardRows discards;
    private final EntryRows entries;
    private final LogTableReader log;

    public TopicExpiry(RetentionRows stored, LongSupplier nanoTime) {
        this.dialect = stored.dialect();
        this.stored = stored;
        this.nanoTime = nanoTime;
        this.spans = new PartitionSpans(dialect);
        this.limits = new PartitionLimits(dialect);
        this.holds = new PartitionHolds(dialect);
        this.expired = new ExpiredRows(dialect);
        this.discards = new DiscardRows(dialect);
        this.entries = new EntryRows(dialect);
        this.log = new LogTableReader(dialect);
    }

    /** Returns the queue's retention time. */
    public long defaultMs(Connection connection) throws SQLException {
        return stored.timeMs(connection);
    }

    public ExpiredRows expired() {
        return expired;
    }

    /**
     * Returns the ids of the topics that {@link #enforce} must process, beside those that {@link PinnedTopics} finds.
     * Removes the state of deleted partitions.
     */
    public Set<Integer> topics(Connection connection) throws SQLException {
        Set<Integer> ids = declaring(connection);
        for (String space : List.of(TRIMMED, PartitionLimits.SIZES)) {
            for (Map.Entry<String, Long> entry :
                    entries.versions(connection, space).entrySet()) {
                List<Integer> topic = numbers(
                        connection, "SELECT topic FROM tern_part WHERE id = ?", Integer.parseInt(entry.getKey()));
                if (topic.isEmpty()) {
                    entries.delete(connection, space, entry.getKey(), entry.getValue());
                } else if (space.equals(TRIMMED)) {
                    ids.addAll(topic);
                }
            }
        }
        new SubscriptionRows(dialect).settle(connection);
        return ids;
    }

    private Set<Integer> declaring(Connection connection) throws SQLException {
        String select = "SELECT name FROM tern_entry WHERE space = ? AND position(? IN value) > 0";
        return new TreeSet<>(dialect.query(
                connection,
                select,
                row -> Integer.parseInt(row.getString(1)),
                StoredAttributes.TOPICS,
                "retention.".getBytes(StandardCharsets.UTF_8)));
    }

    private List<Integer> numbers(Connection connection, String select, Object... values) throws SQLException {
        return dialect.query(connection, select, row -> row.getInt(1), values);
    }

    /** Applies a changed retention setting. The rows are deleted later, by {@link #enforce}. */
    public void changed(Connection connection, int topic) throws SQLException {
        List<Row> rows = spans.where(connection, "t.id = ?", topic);
        if (!rows.isEmpty() && rows.get(0).retention().timeMs() != TopicRetention.DEFAULT) {
            RetentionLease.requirePerTopic(connection, dialect);
        }
        new SubscriptionRows(dialect).settle(connection);
        expire(connection, rows, TopicRetention.UNLIMITED, slice());
    }

    /**
     * Deletes some of a topic's expired messages.
     *
     * @param hasLease whether this process holds the retention lease, and therefore knows the default retention time
     * @return false if work remains for another call
     */
    public boolean enforce(Connection connection, int topic, boolean hasLease) throws SQLException {
        long defaultMs = hasLease ? stored.timeMs(connection) : TopicRetention.UNLIMITED;
        if (hasLease) {
            pinLonger(connection, topic, defaultMs);
        }
        long beganMs = dialect.number(connection, "SELECT $now").orElseThrow();
        boolean isDone = expire(connection, spans.where(connection, "t.id = ?", topic), defaultMs, slice());
        BooleanSupplier hasTime = slice();
        List<Row> rows = spans.where(connection, "t.id = ?", topic);
        for (Row row : rows) {
            isDone &= deleteRows(connection, row.part(), hasTime);
        }
        if (hasLease && isDone) {
            unpin(connection, rows, defaultMs, beganMs);
        }
        return isDone;
    }

    /** Deletes some messages of deleted topics, and returns false if work remains for another call. */
    public boolean deleteRowsOfDeleted(Connection connection) throws SQLException {
        return new DeletedPartitions(dialect).deleteRows(connection, slice());
    }

    private BooleanSupplier slice() {
        long beganNanos = nanoTime.getAsLong();
        return () -> nanoTime.getAsLong() - beganNanos < SLICE_NANOS;
    }

    /**
     * Prepares to empty a log table, by pinning every partition that must keep a message of it. A topic's own time is
     * left to {@link #enforce}, which counts what the groups lose.
     *
     * @return false if work remains for another call
     */
    public boolean pinHeld(Connection connection, long number) throws SQLException {
        List<Row> rows = spans.where(connection, "p.earlier LIKE ?", number + ":%").stream()
                .filter(row -> firstOfNextLog(row) > row.part().begin())
                .toList();
        new SubscriptionRows(dialect).settle(connection);
        Map<Integer, Hold> held = holds.find(connection, rows, "1 = 1");
        List<Row> kept = rows.stream()
                .filter(row -> row.retention().timeMs() != TopicRetention.DEFAULT
                        || held.getOrDefault(row.part().id(), Hold.NONE).offset() < firstOfNextLog(row))
                .toList();
        long beganNanos = nanoTime.getAsLong();
        for (int from = 0; from < kept.size(); from += PINS_MAX) {
            List<Row> some = kept.subList(from, Math.min(kept.size(), from + PINS_MAX));
            if (nanoTime.getAsLong() - beganNanos > PINNING_NANOS
                    || !SqlTransaction.run(connection, open -> pin(open, some))) {
                return false;
            }
        }
        return true;
    }

    private static long firstOfNextLog(Row row) {
        return row.part().spans().get(1).begin();
    }

    /** Returns the ids of the partitions whose rows must stay in a log's table. */
    public Set<Integer> keptIn(Connection connection, long number) throws SQLException {
        return spans.pinnedIn(connection, number);
    }

    /** Returns false if one of the partitions has changed since it was read. */
    private boolean pin(Connection connection, List<Row> rows) throws SQLException {
        boolean isPinned = true;
        for (Row row : rows) {
            isPinned &= spans.pin(connection, row);
        }
        return isPinned;
    }

    /** Pins early what would be pinned anyway, so that it stays in few log tables. */
    private void pinLonger(Connection connection, int topic, long defaultMs) throws SQLException {
        for (int tries = 0; tries < TRIES_MAX; tries++) {
            List<Row> longer = spans.where(connection, "t.id = ? AND NOT " + PartitionSpans.IS_PINNED, topic).stream()
                    .filter(row -> row.retention().timeMsOr(defaultMs) > defaultMs)
                    .toList();
            if (pin(connection, longer)) {
                return;
            }
        }
        throw busy();
    }

    /** Returns the partitions that hold nothing beyond its time to the rotation, which deletes more cheaply. */
    private void unpin(Connection connection, List<Row> rows, long defaultMs, long nowMs) throws SQLException {
        long timeMs = rows.isEmpty() ? defaultMs : rows.get(0).retention().timeMsOr(defaultMs);
        if (timeMs > defaultMs || rows.stream().noneMatch(row -> row.part().isPinned())) {
            return;
        }
        long newest = spans.newestLog(connection);
        for (Row row : rows) {
            JdbcPartition part = row.part();
            if (row.isPinnedTo(newest)
                    && limits.storedBefore(connection, part, part.begin() + 1, nowMs - timeMs) == part.begin()) {
                spans.unpin(connection, row, newest);
            }
        }
    }

    /**
     * Returns false if time ran out before a partition's size was fully counted.
     *
     * @param defaultMs the queue's retention time, or {@link TopicRetention#UNLIMITED} to leave it to the lease's holder
     */
    private boolean expire(Connection connection, List<Row> rows, long defaultMs, BooleanSupplier hasTime)
            throws SQLException {
        // Read first, so that all later reads describe these messages if the database still has them at the end.
        Map<Integer, Sample> newest = newest(connection, rows);
        if (newest.isEmpty()) {
            return true;
        }
        int topic = rows.get(0).topic();
        TopicRetention retention = rows.get(0).retention();
        Map<String, Map<Integer, Long>> offsets = discards.committed(connection, topic);
        Map<Integer, Hold> held = holds.find(connection, rows, "p.topic = " + topic, Map.of(topic, offsets));
        boolean hasTimeLimit = retention.timeMsOr(TopicRetention.UNLIMITED) != TopicRetention.UNLIMITED;
        Map<Integer, Long> retried = hasTimeLimit ? holds.retried(connection, topic) : Map.of();
        long nowMs = dialect.number(connection, "SELECT $now").orElseThrow();
        List<ExpiredRows.Count> lost = new ArrayList<>();
        long deadLetterCount = 0;
        boolean isDone = true;
        for (Row row : rows) {
            JdbcPartition part = row.part();
            Sample last = newest.get(part.id());
            if (last == null) {
                continue;
            }
            long end = last.pos() + 1;
            long owed = Math.min(end, held.getOrDefault(part.id(), Hold.NONE).offset());
            long first = part.begin();
            if (hasTimeLimit) {
                long spared = Math.min(end, retried.getOrDefault(part.id(), end));
                first = limits.storedBefore(connection, part, spared, nowMs - retention.timeMs());
            } else if (retention.untilConsumed()) {
                first = isAhead(part, log.range(connection, part).end(), offsets.values()) ? first : owed;
            } else if (part.isPinned() && retention.timeMsOr(defaultMs) != TopicRetention.UNLIMITED) {
                first = limits.storedBefore(connection, part, owed, nowMs - defaultMs);
            }
            PartitionLimits.Tally tally = null;
            if (retention.bytes() != TopicRetention.UNLIMITED) {
                tally = limits.within(connection, part, end, first, retention.bytes(), hasTime);
                first = tally.first();
                isDone &= tally.end() == end && (first == part.begin() || hasTime.getAsBoolean());
            }
            if (first > part.begin() && !(isUnchanged(connection, row) && beginAt(connection, row, first, last))) {
                continue;
            }
            addLost(lost, part, first, offsets);
            if (JdbcNames.isDeadLetterTopic(part.partition().topic())) {
                deadLetterCount += Math.max(0, first - owed);
            }
            if (tally != null) {
                limits.store(connection, part, tally);
            }
        }
        report(connection, rows.get(0).part().partition().topic(), lost, deadLetterCount, nowMs);
        return isDone;
    }

    /** @param deadLetterCount counts as a loss of the dead letters' own group, unless other groups consume them */
    private void report(
            Connection connection, String topic, List<ExpiredRows.Count> lost, long deadLetterCount, long nowMs)
            throws SQLException {
        List<Loss> losses = new ArrayList<>();
        lost.forEach(count -> losses.add(new Loss(count.group(), topic, count.messages(), nowMs)));
        if (lost.isEmpty() && deadLetterCount > 0) {
            losses.add(new Loss(topic.substring(JdbcNames.DEAD_LETTER_PREFIX.length()), topic, deadLetterCount, nowMs));
        }
        new LossRows(dialect).add(connection, losses, nowMs);
        expired.add(connection, lost);
        discards.add(connection, DiscardReason.DEAD_LETTER_RETENTION, deadLetterCount);
    }

    /** Returns the last message of each partition that has one, by its id. */
    private Map<Integer, Sample> newest(Connection connection, List<Row> rows) throws SQLException {
        Map<Integer, Sample> newest = new HashMap<>();
        for (Row row : rows) {
            JdbcPartition part = row.part();
            long end = log.range(connection, part).end();
            if (end > part.begin()) {
                log.sample(connection, part, end - 1).ifPresent(last -> newest.put(part.id(), last));
            }
        }
        return newest;
    }

    /**
     * Rechecks the setting, because the searches are slow and an operator may have extended the retention meanwhile.
     */
    private boolean isUnchanged(Connection connection, Row row) throws SQLException {
        return spans.where(connection, "p.id = ?", row.part().id()).equals(List.of(row));
    }

    /** Returns whether a group's offset is beyond the end, as after a failover. It then proves no delivery. */
    private static boolean isAhead(JdbcPartition part, long end, Collection<Map<Integer, Long>> groups) {
        return groups.stream().anyMatch(offsets -> offsets.getOrDefault(part.id(), 0L) > end);
    }

    private static void addLost(
            List<ExpiredRows.Count> lost, JdbcPartition part, long first, Map<String, Map<Integer, Long>> offsets) {
        offsets.forEach((group, byPart) -> {
            long count = DiscardRows.unconsumed(part, first, byPart);
            if (count > 0) {
                lost.add(new ExpiredRows.Count(group, part.partition().topic(), count));
            }
        });
    }

    private boolean beginAt(Connection connection, Row row, long offset) throws SQLException {
        Optional<Sample> last = log.sample(connection, row.part(), offset - 1);
        return last.isPresent() && beginAt(connection, row, offset, last.get());
    }

    private boolean beginAt(Connection connection, Row row, long offset, Sample seen) throws SQLException {
        if (!spans.beginAt(connection, row, offset, seen)) {
            return false;
        }
        entries.update(
                connection,
                TRIMMED,
                Integer.toString(row.part().id()),
                old -> Optional.of(
                        Long.toString(Math.max(offset, old.map(Long::parseLong).orElse(0L)))));
        return true;
    }

    /** Purges a topic, and returns the number of messages purged. Their rows are deleted later, by {@link #enforce}. */
    public long purge(Connection connection, int topic, IntToLongFunction endByPartition) throws SQLException {
        Collection<Map<Integer, Long>> groups =
                discards.committed(connection, topic).values();
        long count = 0;
        for (Row row : spans.where(connection, "t.id = ?", topic)) {
            count += purge(
                    connection,
                    row.part().id(),
                    Math.min(
                            endByPartition.applyAsLong(row.part().partition().id()),
                            log.range(connection, row.part()).end()),
                    groups);
        }
        return count;
    }

    private long purge(Connection connection, int part, long end, Collection<Map<Integer, Long>> groups)
            throws SQLException {
        for (int tries = 0; tries < TRIES_MAX; tries++) {
            List<Row> found = spans.where(connection, "p.id = ?", part);
            long count = found.isEmpty() ? 0 : end - found.get(0).part().begin();
            if (count <= 0) {
                return 0;
            }
            if (beginAt(connection, found.get(0), end)) {
                discards.add(
                        connection,
                        DiscardReason.PURGED,
                        DiscardRows.owed(found.get(0).part(), end, groups));
                return count;
            }
        }
        throw busy();
    }

    private static BusyException busy() {
        return new BusyException("other processes keep changing the partition; try again later");
    }

    /**
     * Deletes in ascending order, because on PostgreSQL an append derives the next offset from the partition's last
     * row. Each statement requires the mark, because a proxy may switch to a promoted standby that lacks it, and has
     * new messages at these offsets.
     */
    private boolean deleteRows(Connection connection, JdbcPartition part, BooleanSupplier hasTime) throws SQLException {
        Optional<Entry> mark = entries.get(connection, TRIMMED, Integer.toString(part.id()));
        if (mark.isEmpty()) {
            return true;
        }
        long markedEnd = Long.parseLong(mark.get().value());
        long end = Math.min(part.begin(), markedEnd);
        String ifMarked = " AND " + EntryRows.isStored(TRIMMED, mark.get());
        for (int number = 0; number < Dialect.LOG_TABLES; number++) {
            String rows = " FROM " + Dialect.logTable(number) + " WHERE part = ? AND pos >= ? AND pos < ?";
            String select = "SELECT pos" + rows + " ORDER BY pos LIMIT 1";
            for (long from = 0; from < end; ) {
                List<Long> next = dialect.query(connection, select, row -> row.getLong(1), part.id(), from, end);
                if (next.isEmpty()) {
                    break;
                }
                from = Math.min(end, next.get(0) + ROWS);
                dialect.update(connection, "DELETE" + rows + ifMarked, part.id(), next.get(0), from);
                if (!hasTime.getAsBoolean()) {
                    return false;
                }
            }
        }
        return markedEnd > part.begin()
                || entries.delete(
                        connection, TRIMMED, mark.get().name(), mark.get().version());
    }
}
