package io.ternmq.jdbc.retention;

import io.ternmq.BusyException;
import io.ternmq.admin.common.DiscardReason;
import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.read.ReadHistory.Sample;
import io.ternmq.jdbc.retention.PartitionSpans.Row;
import io.ternmq.jdbc.sql.Dialect;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Applies per-topic retention and purges topics. Any number of processes may do this concurrently, but only the holder
 * of the retention lease may pin partitions (see {@link PartitionSpans}). Immutable; runs on the thread that holds the
 * connection.
 */
public final class TopicExpiry {
    /**
     * The name of the retention lease. Older TernMQ versions use a different lease. Once this lease exists, the old
     * lease is held permanently, so that those versions cannot apply retention.
     */
    public static final String LEASE = "retain";

    /**
     * The namespace of the entries that mark partitions whose expired rows are still to be deleted. The key is the
     * partition id.
     */
    private static final String TRIMMED = "retention-trimmed";

    private static final long SLICE_NANOS = Duration.ofMillis(250).toNanos();
    private static final long LEASE_MS = 60_000;
    private static final int ROWS = 1_000;
    private static final int TRIES_MAX = 10;

    private final Dialect dialect;
    private final long defaultMs;
    private final LongSupplier nanoTime;
    private final PartitionSpans spans;
    private final PartitionLimits limits;
    private final SparedOffsets retries;
    private final ExpiredRows expired;
    private final DiscardRows discards;
    private final EntryRows entries;
    private final LogTableReader log;

    /** @param retention the default retention time in this process */
    public TopicExpiry(Dialect dialect, Duration retention, LongSupplier nanoTime) {
        this.dialect = dialect;
        this.defaultMs = retention.toMillis();
        this.nanoTime = nanoTime;
        this.spans = new PartitionSpans(dialect);
        this.limits = new PartitionLimits(dialect);
        this.retries = new SparedOffsets(dialect);
        this.expired = new ExpiredRows(dialect);
        this.discards = new DiscardRows(dialect);
        this.entries = new EntryRows(dialect);
        this.log = new LogTableReader(dialect);
    }

    public long defaultMs() {
        return defaultMs;
    }

    /**
     * Returns an SQL condition that is true if a row's message may be in a pinned partition (see
     * {@link PartitionSpans}). The table must have the columns {@code part} and {@code pos}.
     */
    public static String mayBePinned(String table) {
        return "EXISTS (SELECT 1 FROM tern_part p WHERE p.id = " + table + ".part AND p.log >= " + PartitionSpans.PINNED
                + " AND (p.earlier <> '' OR p.first <= " + table + ".pos))";
    }

    public ExpiredRows expired() {
        return expired;
    }

    /**
     * Returns the ids of the topics that {@link #enforce} must process, and removes the state of deleted partitions.
     */
    public Set<Integer> topics(Connection connection) throws SQLException {
        if (dialect.version() < 3) {
            return Set.of();
        }
        Set<Integer> ids = declaring(connection);
        ids.addAll(numbers(connection, "SELECT DISTINCT topic FROM tern_part WHERE log >= " + PartitionSpans.PINNED));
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
            excludeEarlierVersions(connection);
        }
        expire(connection, rows, false, slice());
    }

    /**
     * Locks older versions out of retention, because they would empty whole log tables regardless of per-topic
     * retention.
     */
    private void excludeEarlierVersions(Connection connection) throws SQLException {
        String insert = "INSERT INTO tern_chore (name, until) VALUES (?, $now + " + LEASE_MS + ")";
        dialect.insertIfAbsent(connection, insert, LEASE);
        dialect.update(connection, "UPDATE tern_chore SET until = ? WHERE name = 'keep'", Long.MAX_VALUE);
    }

    /**
     * Deletes some of a topic's expired messages.
     *
     * @param hasLease whether this process holds the retention lease, and therefore knows the default retention time
     * @return false if work remains for another call
     */
    public boolean enforce(Connection connection, int topic, boolean hasLease) throws SQLException {
        if (hasLease) {
            pin(connection, topic);
        }
        boolean isDone = expire(connection, spans.where(connection, "t.id = ?", topic), hasLease, slice());
        BooleanSupplier hasTime = slice();
        for (Row row : spans.where(connection, "t.id = ?", topic)) {
            isDone &= deleteRows(connection, row.part(), hasTime);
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
     * Prepares to empty a log table. Pins every partition whose messages must stay. For the other partitions, counts
     * the unconsumed messages that each group will lose.
     *
     * @return the ids of the partitions whose rows must stay in that log's table
     */
    public Set<Integer> beforeEmptying(Connection connection, long number) throws SQLException {
        Set<Integer> kept = new HashSet<>();
        if (dialect.version() >= 3) {
            for (int topic : declaring(connection)) {
                pin(connection, topic);
            }
            pinRetried(connection, number);
            List<ExpiredRows.Count> lost = new ArrayList<>();
            long deadLetterCount = 0;
            Map<Integer, Map<String, Map<Integer, Long>>> offsets = new HashMap<>();
            List<Row> rows = spans.where(connection, "p.earlier LIKE ?", number + ":%");
            for (Row row : rows) {
                long next = row.part().spans().get(1).begin();
                if (next > row.part().begin()) {
                    if (!offsets.containsKey(row.topic())) {
                        offsets.put(row.topic(), discards.committed(connection, row.topic()));
                    }
                    addLost(lost, row.part(), next, offsets.getOrDefault(row.topic(), Map.of()));
                    deadLetterCount += deadLettersBefore(row.part(), next);
                }
            }
            expired.add(connection, lost);
            discards.add(connection, DiscardReason.DEAD_LETTER_RETENTION, deadLetterCount);
        }
        for (Row row : spans.where(connection, "p.log >= " + PartitionSpans.PINNED)) {
            if (row.part().spans().stream().anyMatch(span -> (span.log() - number) % Dialect.LOG_TABLES == 0)) {
                kept.add(row.part().id());
            }
        }
        return kept;
    }

    /** Pins the partitions in which a group is retrying a message of this log. */
    private void pinRetried(Connection connection, long number) throws SQLException {
        Map<Integer, Long> retried = retries.find(connection, "p.earlier LIKE ?", number + ":%");
        for (Row row :
                retried.isEmpty() ? List.<Row>of() : spans.where(connection, "p.earlier LIKE ?", number + ":%")) {
            if (retried.getOrDefault(row.part().id(), Long.MAX_VALUE)
                    < row.part().spans().get(1).begin()) {
                excludeEarlierVersions(connection);
                if (!spans.pin(connection, row)) {
                    throw busy();
                }
            }
        }
    }

    private void pin(Connection connection, int topic) throws SQLException {
        for (int tries = 0; tries < TRIES_MAX; tries++) {
            boolean isPinned = true;
            for (Row row : spans.where(connection, "t.id = ? AND p.log < " + PartitionSpans.PINNED, topic)) {
                if (row.retention().timeMsOr(defaultMs) > defaultMs) {
                    excludeEarlierVersions(connection);
                    isPinned &= spans.pin(connection, row);
                }
            }
            if (isPinned) {
                return;
            }
        }
        throw busy();
    }

    /** Returns false if time ran out before a partition's size was fully counted. */
    private boolean expire(Connection connection, List<Row> rows, boolean hasLease, BooleanSupplier hasTime)
            throws SQLException {
        // Read first, so that all later reads describe these messages if the database still has them at the end.
        Map<Integer, Sample> newest = newest(connection, rows);
        if (newest.isEmpty()) {
            return true;
        }
        Map<String, Map<Integer, Long>> offsets =
                discards.committed(connection, rows.get(0).topic());
        Map<Integer, Long> retried =
                retries.find(connection, "p.topic = ?", rows.get(0).topic());
        long nowMs = dialect.number(connection, "SELECT $now").orElseThrow();
        List<ExpiredRows.Count> lost = new ArrayList<>();
        boolean isDone = true;
        for (Row row : rows) {
            JdbcPartition part = row.part();
            TopicRetention retention = row.retention();
            Sample last = newest.get(part.id());
            if (last == null) {
                continue;
            }
            long end = last.pos() + 1;
            long timeMs = retention.timeMsOr(hasLease && row.isPinned() ? defaultMs : TopicRetention.UNLIMITED);
            long first = timeMs == TopicRetention.UNLIMITED
                    ? part.begin()
                    : limits.storedBefore(connection, part, end, nowMs - timeMs);
            first = Math.max(part.begin(), Math.min(first, retried.getOrDefault(part.id(), first)));
            if (retention.untilConsumed()) {
                long consumed = consumed(part, log.range(connection, part).end(), offsets.values());
                first = Math.max(first, Math.min(end, consumed));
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
            discards.add(connection, DiscardReason.DEAD_LETTER_RETENTION, deadLettersBefore(part, first));
            if (tally != null) {
                limits.store(connection, part, tally);
            }
        }
        expired.add(connection, lost);
        return isDone;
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

    /**
     * Returns the offset below which all groups have consumed. Nothing counts as consumed if the topic has no group, or
     * a group has no valid offset in the partition.
     */
    private static long consumed(JdbcPartition part, long end, Collection<Map<Integer, Long>> groups) {
        return groups.stream()
                .mapToLong(offsets -> offsets.getOrDefault(part.id(), 0L))
                .map(offset -> offset > end ? 0 : offset)
                .min()
                .orElse(0);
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

    private static long deadLettersBefore(JdbcPartition part, long first) {
        return JdbcNames.isDeadLetterTopic(part.partition().topic()) ? first - part.begin() : 0;
    }

    private boolean beginAt(Connection connection, Row row, long offset) throws SQLException {
        Optional<Sample> last = log.sample(connection, row.part(), offset - 1);
        return last.isPresent() && beginAt(connection, row, offset, last.get());
    }

    private boolean beginAt(Connection connection, Row row, long offset, Sample seen) throws SQLException {
        if (!spans.beginAt(connection, row, offset, seen)) {
            return false;
        }
        if (dialect.version() >= 3) {
            entries.update(
                    connection,
                    TRIMMED,
                    Integer.toString(row.part().id()),
                    old -> Optional.of(Long.toString(
                            Math.max(offset, old.map(Long::parseLong).orElse(0L)))));
        }
        return true;
    }

    /** Purges a topic, and returns the number of messages purged. Their rows are deleted later, by {@link #enforce}. */
    public long purge(Connection connection, int topic) throws SQLException {
        Collection<Map<Integer, Long>> groups =
                discards.committed(connection, topic).values();
        long count = 0;
        for (Row row : spans.where(connection, "t.id = ?", topic)) {
            count += purge(
                    connection,
                    row.part().id(),
                    log.range(connection, row.part()).end(),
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
