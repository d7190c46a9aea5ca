package io.ternmq.jdbc.retention;

import io.ternmq.admin.problem.RetentionRules.OverdueBacklog;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.state.Entry;
import io.ternmq.jdbc.state.EntryRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The overdue backlogs, as the holder of the retention lease last found them, for all processes to read. One entry has
 * a line for each topic that rejects sends, and one for each group's other topics. Runs on the thread that holds the
 * connection.
 */
record OverdueRows(Dialect dialect) {
    private static final String NAME = "overdue";

    /** Bounds the entry's size. The largest backlogs are kept. */
    private static final int LINES_MAX = 5_000;

    /**
     * @param topicId the topic that rejects sends, if the line blocks one
     * @param topic the topic that stores the messages
     * @param group empty if no group holds the messages
     * @param oldestMs when the oldest was stored
     */
    record Line(
            int topicId, String topic, String group, long messages, long bytes, long oldestMs, boolean blocksSends) {
        OverdueBacklog at(long nowMs) {
            return new OverdueBacklog(
                    group.isEmpty() ? null : group, topic, messages, bytes, Math.max(0, nowMs - oldestMs), blocksSends);
        }

        Line blocking(int feederId) {
            return new Line(feederId, topic, group, messages, bytes, oldestMs, true);
        }

        Line plus(Line other) {
            Line older = other.oldestMs < oldestMs ? other : this;
            return new Line(
                    older.topicId,
                    older.topic,
                    group,
                    messages + other.messages,
                    bytes + other.bytes,
                    older.oldestMs,
                    blocksSends);
        }

        private String text() {
            return topicId + " " + topic + ' ' + group + ' ' + messages + ' ' + bytes + ' ' + oldestMs + ' '
                    + blocksSends;
        }

        private static Line parse(String text) {
            String[] fields = text.split(" ", -1);
            return new Line(
                    Integer.parseInt(fields[0]),
                    fields[1],
                    fields[2],
                    Long.parseLong(fields[3]),
                    Long.parseLong(fields[4]),
                    Long.parseLong(fields[5]),
                    Boolean.parseBoolean(fields[6]));
        }
    }

    List<Line> read(Connection connection) throws SQLException {
        return parse(new EntryRows(dialect)
                .get(connection, RetentionRows.SPACE, NAME)
                .map(Entry::value));
    }

    /** @param topics a line for each topic */
    void replace(Connection connection, List<Line> topics) throws SQLException {
        List<Line> lines = new ArrayList<>();
        Map<String, Line> byGroup = new LinkedHashMap<>();
        for (Line line : topics) {
            if (line.blocksSends) {
                lines.add(line);
            } else {
                byGroup.merge(line.group, line, Line::plus);
            }
        }
        lines.addAll(byGroup.values());
        lines.sort(Comparator.comparing(Line::blocksSends)
                .thenComparingLong(Line::bytes)
                .reversed());
        Optional<String> text = text(lines.subList(0, Math.min(lines.size(), LINES_MAX)));
        new EntryRows(dialect).update(connection, RetentionRows.SPACE, NAME, old -> text);
    }

    void removeIf(Connection connection, Predicate<Line> condition) throws SQLException {
        new EntryRows(dialect)
                .update(
                        connection,
                        RetentionRows.SPACE,
                        NAME,
                        old -> text(
                                parse(old).stream().filter(condition.negate()).toList()));
    }

    private static List<Line> parse(Optional<String> text) {
        return text.orElse("").lines().map(Line::parse).toList();
    }

    private static Optional<String> text(List<Line> lines) {
        return lines.isEmpty()
                ? Optional.empty()
                : Optional.of(lines.stream().map(Line::text).collect(Collectors.joining("\n")));
    }
}
