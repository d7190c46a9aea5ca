package io.ternmq.jdbc.topic;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.state.Entry;
import io.ternmq.jdbc.state.EntryRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Counts discarded messages in one entry for each reason, which all processes share. Only the process whose statement
 * discarded the messages adds them, and it does so afterwards. A crash in between therefore loses a count, but repeats
 * none. Runs on the thread that holds the connection.
 */
public record DiscardRows(Dialect dialect) {
    private static final String SPACE = "discarded";

    /** Also covers the reasons of later versions. */
    private static final int REASONS_MAX = 1_000;

    /** Leaves out {@link DiscardReason#RETENTION}, which is stored by group and topic. */
    public Map<DiscardReason, Long> read(Connection connection) throws SQLException {
        Map<DiscardReason, Long> counts = new EnumMap<>(DiscardReason.class);
        for (Entry entry : new EntryRows(dialect).list(connection, SPACE, "", REASONS_MAX)) {
            for (DiscardReason reason : DiscardReason.values()) {
                if (reason.label().equals(entry.name())) {
                    counts.put(reason, Long.valueOf(entry.value()));
                }
            }
        }
        return counts;
    }

    /** Ignores a count below 1. */
    public void add(Connection connection, DiscardReason reason, long count) throws SQLException {
        if (count > 0) {
            new EntryRows(dialect)
                    .update(
                            connection,
                            SPACE,
                            reason.label(),
                            stored -> Optional.of(Long.toString(Long.parseLong(stored.orElse("0")) + count)));
        }
    }

    /** Returns the committed offsets in a topic, by group name and partition id. */
    public Map<String, Map<Integer, Long>> committed(Connection connection, int topic) throws SQLException {
        return committedByTopic(connection, "p.topic = ?", topic).getOrDefault(topic, Map.of());
    }

    /** Like {@link #committed}, by topic id, for the partitions {@code p} that match a condition. */
    public Map<Integer, Map<String, Map<Integer, Long>>> committedByTopic(
            Connection connection, String condition, Object... values) throws SQLException {
        record Claim(int topic, String group, int part, long done) {}
        String select = "SELECT p.topic, g.name, c.part, c.done FROM $progress c JOIN tern_part p ON p.id = c.part"
                + " JOIN tern_grp g ON g.id = c.grp WHERE " + condition;
        Map<Integer, Map<String, Map<Integer, Long>>> offsets = new HashMap<>();
        for (Claim claim : dialect.query(
                connection,
                select,
                row -> new Claim(row.getInt(1), row.getString(2), row.getInt(3), row.getLong(4)),
                values)) {
            offsets.computeIfAbsent(claim.topic(), any -> new HashMap<>())
                    .computeIfAbsent(claim.group(), any -> new HashMap<>())
                    .put(claim.part(), claim.done());
        }
        return offsets;
    }

    /**
     * Counts a partition's messages before an offset, once for each group that has not committed them. Dead letters
     * wait for no group, and count once.
     *
     * @param groups each group's committed offsets in the topic, by partition id
     */
    public static long owed(JdbcPartition part, long end, Collection<Map<Integer, Long>> groups) {
        return JdbcNames.isDeadLetterTopic(part.partition().topic())
                ? end - part.begin()
                : groups.stream()
                        .mapToLong(offsets -> unconsumed(part, end, offsets))
                        .sum();
    }

    /** Counts a partition's messages before an offset that a group with these offsets has not committed. */
    public static long unconsumed(JdbcPartition part, long end, Map<Integer, Long> offsets) {
        return Math.max(0, end - Math.max(part.begin(), offsets.getOrDefault(part.id(), 0L)));
    }

    /** Returns how many stored messages the topic's deletion would discard. */
    long owedBy(Connection connection, JdbcTopic topic) throws SQLException {
        Collection<Map<Integer, Long>> groups =
                committed(connection, topic.id()).values();
        long count = 0;
        for (JdbcPartition part : topic.parts()) {
            count += owed(part, part.end(connection, dialect), groups);
        }
        return count;
    }

    /** Returns the group's backlog in all topics in which it has an offset. */
    long owedTo(Connection connection, Group group) throws SQLException {
        Map<Integer, Long> offsets = dialect.map(
                connection,
                "SELECT part, done FROM $progress WHERE grp = ?",
                row -> Map.entry(row.getInt(1), row.getLong(2)),
                group.id());
        String select = "SELECT " + JdbcPartition.COLUMNS + " FROM tern_topic t JOIN tern_part p ON p.topic = t.id"
                + " WHERE t.id IN (SELECT o.topic FROM tern_claim c JOIN tern_part o ON o.id = c.part WHERE c.grp = ?)";
        List<JdbcPartition> parts = dialect.query(connection, select, JdbcPartition::read, group.id());
        long count = 0;
        for (JdbcPartition part : parts) {
            count += unconsumed(part, part.end(connection, dialect), offsets);
        }
        return count;
    }
}
