package io.ternmq.jdbc.retention;

import io.ternmq.admin.AuditAdmin;
import io.ternmq.admin.problem.RetentionRules;
import io.ternmq.admin.problem.RetentionRules.OverdueBacklog;
import io.ternmq.admin.problem.TopicBlocks;
import io.ternmq.admin.problem.TopicBlocks.Candidate;
import io.ternmq.jdbc.retention.OverdueRows.Line;
import io.ternmq.jdbc.retention.PartitionHolds.Hold;
import io.ternmq.jdbc.retention.PartitionSpans.Row;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.state.Entry;
import io.ternmq.jdbc.state.EntryRows;
import io.ternmq.jdbc.topic.JdbcNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Watches the partitions that a hold has pinned: counts their overdue messages, and finds those that can expire again.
 * A turn costs a few statements however many there are, because each topic is visited only now and then. For the holder
 * of the retention lease; confined to the thread that holds the connection.
 */
public final class PinnedTopics {
    /** Has an entry of {@link OverdueTally}s under each topic's id. */
    private static final String TALLIES = "retention-overdue";

    /** Several visits fall into the sixth of the retention time in which a partition can be unpinned. */
    private static final int VISITS_PER_RETENTION = 24;

    private static final long COUNTING_NANOS = Duration.ofSeconds(5).toNanos();
    private static final int PAGE_ENTRIES = 2_000;
    private static final String CONSUMED = "SELECT DISTINCT g.name, t.name, t.id FROM tern_claim c"
            + " JOIN tern_grp g ON g.id = c.grp JOIN tern_part p ON p.id = c.part JOIN tern_topic t ON t.id = p.topic";

    private final Dialect dialect;
    private final RetentionRows stored;
    private final LongSupplier nanoTime;
    private final PartitionSpans spans;
    private final EntryRows entries;

    /** When this process last found a topic due, by its id. */
    private final Map<Integer, Long> visitedMs = new HashMap<>();

    private record Consumed(String group, String topic, int topicId) {}

    /** What holds for all topics in one turn. */
    private record Turn(Map<Integer, Hold> holds, long cutoffMs, long pauseMs, BooleanSupplier hasTime) {
        Hold hold(Row row) {
            return holds.getOrDefault(row.part().id(), Hold.NONE);
        }
    }

    /**
     * @param due the ids of the topics that {@link TopicExpiry#enforce} must process
     * @param isComplete false if time ran out before all overdue messages were counted
     */
    public record Survey(Set<Integer> due, boolean isComplete) {}

    public PinnedTopics(RetentionRows stored, LongSupplier nanoTime) {
        this.dialect = stored.dialect();
        this.stored = stored;
        this.nanoTime = nanoTime;
        this.spans = new PartitionSpans(dialect);
        this.entries = new EntryRows(dialect);
    }

    /** Stores the overdue backlogs for all processes. */
    public Survey survey(Connection connection) throws SQLException {
        List<Row> rows = spans.where(connection, PartitionSpans.IS_PINNED).stream()
                .filter(Row::awaitsGroups)
                .toList();
        String ofPinnedTopics = "p.topic IN (SELECT p.topic FROM tern_part p WHERE " + PartitionSpans.IS_PINNED + ")";
        Map<Integer, Hold> holds = new PartitionHolds(dialect).find(connection, rows, ofPinnedTopics);
        Map<String, Entry> leftover = tallies(connection);
        long timeMs = stored.timeMs(connection);
        long newest = spans.newestLog(connection);
        long nowMs = dialect.number(connection, "SELECT $now").orElseThrow();
        long beganNanos = nanoTime.getAsLong();
        var turn = new Turn(
                holds,
                nowMs - timeMs,
                timeMs / VISITS_PER_RETENTION,
                () -> nanoTime.getAsLong() - beganNanos < COUNTING_NANOS);

        visitedMs.values().removeIf(lastMs -> Math.abs(nowMs - lastMs) >= turn.pauseMs);
        Set<Integer> due = new TreeSet<>();
        List<Line> lines = new ArrayList<>();
        boolean isComplete = true;
        for (List<Row> parts : rows.stream()
                .collect(Collectors.groupingBy(Row::topic, TreeMap::new, Collectors.toList()))
                .values()) {
            int topic = parts.get(0).topic();
            Entry entry = leftover.remove(Integer.toString(topic));
            Map<Integer, OverdueTally> tallies = OverdueTally.parse(entry == null ? "" : entry.value());
            isComplete &= count(connection, parts, tallies, turn);
            line(parts, tallies, turn).ifPresent(lines::add);
            boolean hasWork = parts.stream()
                    .anyMatch(row -> turn.hold(row).offset() > row.part().begin()
                            || (row.isPinnedTo(newest) && messages(tallies, row) == 0));
            if (hasWork && visitedMs.putIfAbsent(topic, nowMs) == null) {
                due.add(topic);
            }
        }
        new OverdueRows(dialect).replace(connection, withBlocks(connection, lines, nowMs));
        for (Entry entry : leftover.values()) {
            if (turn.hasTime.getAsBoolean()) {
                entries.delete(connection, TALLIES, entry.name(), entry.version());
            }
        }
        return new Survey(due, isComplete);
    }

    private Map<String, Entry> tallies(Connection connection) throws SQLException {
        Map<String, Entry> all = new HashMap<>();
        List<Entry> page = entries.list(connection, TALLIES, "", PAGE_ENTRIES);
        page.forEach(entry -> all.put(entry.name(), entry));
        while (page.size() == PAGE_ENTRIES) {
            page = entries.list(connection, TALLIES, page.get(PAGE_ENTRIES - 1).name(), PAGE_ENTRIES);
            page.forEach(entry -> all.put(entry.name(), entry));
        }
        return all;
    }

    /** Brings a topic's tallies up to date, and stores them if it had to count. Returns false if time ran out. */
    private boolean count(Connection connection, List<Row> parts, Map<Integer, OverdueTally> tallies, Turn turn)
            throws SQLException {
        boolean isComplete = true;
        boolean isCounted = false;
        for (Row row : parts) {
            Hold hold = turn.hold(row);
            OverdueTally tally = tallies.remove(row.part().id());
            if (!hold.isBacklog() && !isUnresolved(row, hold)) {
                continue;
            }
            tally = tally == null || tally.cutoffMs() > turn.cutoffMs // the retention time was raised
                    ? OverdueTally.startingAt(hold.offset())
                    : tally.from(hold.offset());
            if (turn.cutoffMs - tally.cutoffMs() > turn.pauseMs) {
                if (turn.hasTime.getAsBoolean()) {
                    tally = tally.countTo(connection, dialect, row.part(), turn.cutoffMs, turn.hasTime);
                    isCounted = true;
                }
                isComplete &= tally.cutoffMs() == turn.cutoffMs;
            }
            tallies.put(row.part().id(), tally);
        }
        if (isCounted) {
            String name = Integer.toString(parts.get(0).topic());
            entries.update(connection, TALLIES, name, old -> Optional.of(OverdueTally.text(tallies)));
        }
        return isComplete;
    }

    private static boolean isUnresolved(Row row, Hold hold) {
        return hold.group() == null
                && hold.offset() != Long.MAX_VALUE
                && JdbcNames.isDeadLetterTopic(row.part().partition().topic());
    }

    private static String holder(Row row, Hold hold) {
        String group = isUnresolved(row, hold)
                ? RetentionRules.owner(row.part().partition().topic())
                : hold.group();
        return Objects.requireNonNullElse(group, "");
    }

    private static long messages(Map<Integer, OverdueTally> tallies, Row row) {
        OverdueTally tally = tallies.get(row.part().id());
        return tally == null ? 0 : tally.messages();
    }

    /** Sums a topic's tallies, under the name of the group that holds most of the messages. */
    private static Optional<Line> line(List<Row> parts, Map<Integer, OverdueTally> tallies, Turn turn) {
        Map<String, Long> byGroup = new TreeMap<>();
        long messages = 0;
        long bytes = 0;
        long oldestMs = Long.MAX_VALUE;
        for (Row row : parts) {
            OverdueTally tally = tallies.get(row.part().id());
            if (tally != null && tally.messages() > 0) {
                byGroup.merge(holder(row, turn.hold(row)), tally.messages(), Long::sum);
                messages += tally.messages();
                bytes += tally.bytes();
                oldestMs = Math.min(oldestMs, tally.oldestMs());
            }
        }
        if (messages == 0) {
            return Optional.empty();
        }
        String group = Collections.max(byGroup.entrySet(), Map.Entry.comparingByValue())
                .getKey();
        String topic = parts.get(0).part().partition().topic();
        return Optional.of(new Line(parts.get(0).topic(), topic, group, messages, bytes, oldestMs, false));
    }

    /** Returns a line for each topic that must reject sends, and the backlogs that block none. */
    private List<Line> withBlocks(Connection connection, List<Line> found, long nowMs) throws SQLException {
        long bytesMax = stored.overdueBytesMax(connection);
        Map<String, Integer> ids = new HashMap<>();
        Map<String, Line> byTopic = new HashMap<>();
        for (Line line : found) {
            ids.put(line.topic(), line.topicId());
            byTopic.put(line.topic(), line);
        }
        Map<String, List<String>> consumed = new HashMap<>();
        if (found.stream().mapToLong(Line::bytes).sum() > bytesMax) {
            for (Consumed each : dialect.query(
                    connection, CONSUMED, row -> new Consumed(row.getString(1), row.getString(2), row.getInt(3)))) {
                consumed.computeIfAbsent(each.group, absent -> new ArrayList<>())
                        .add(each.topic);
                ids.put(each.topic, each.topicId);
            }
        }
        var blocks = new TopicBlocks(
                group -> consumed.getOrDefault(group, List.of()),
                topic -> !topic.equals(AuditAdmin.TOPIC) && !topic.equals(JdbcNames.REPLIES));
        Map<String, OverdueBacklog> causes = blocks.choose(
                found.stream()
                        .map(line -> new Candidate(line.at(nowMs), line.bytes()))
                        .toList(),
                bytesMax);
        Set<String> blocking =
                causes.values().stream().map(OverdueBacklog::topic).collect(Collectors.toSet());
        List<Line> lines = new ArrayList<>(found);
        lines.removeIf(line -> blocking.contains(line.topic()) || line.at(nowMs).isUnresolved());
        causes.forEach((topic, cause) -> lines.add(
                Objects.requireNonNull(byTopic.get(cause.topic())).blocking(Objects.requireNonNull(ids.get(topic)))));
        return lines;
    }
}
