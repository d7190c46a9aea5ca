package io.ternmq.jdbc.retention;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.RetentionRules;
import io.ternmq.admin.problem.RetentionRules.OverdueBacklog;
import io.ternmq.jdbc.retention.OverdueRows.Line;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.topic.JdbcTopic;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** This process's view of what retention has found, in whichever process it ran. Thread-safe. */
public final class RetentionStatus {
    private final RetentionRows stored;
    private final Dialect dialect;
    private final OverdueRows overdue;

    /** The backlogs for which sends are rejected, by topic id. */
    private volatile Map<Integer, OverdueBacklog> blocked = Map.of();

    private volatile long timeMs;

    public RetentionStatus(RetentionRows stored) {
        this.stored = stored;
        this.dialect = stored.dialect();
        this.overdue = new OverdueRows(dialect);
        this.timeMs = stored.ownTime().toMillis();
    }

    /** @throws TopicBlockedException if the topic fed too large an overdue backlog at the last refresh */
    public void requireNotBlocked(JdbcTopic topic) {
        OverdueBacklog cause = isAnyBlocked() ? blocked.get(topic.id()) : null;
        if (cause != null) {
            throw new TopicBlockedException(
                    cause.rejection(topic.name(), "the overdue backlogs are over " + RetentionRows.OVERDUE_SIZE));
        }
    }

    public boolean isAnyBlocked() {
        return !blocked.isEmpty();
    }

    /** Returns the queue's retention time at the last refresh. */
    public long timeMs() {
        return timeMs;
    }

    public void refresh(Connection connection) throws SQLException {
        timeMs = stored.timeMs(connection);
        block(overdue.read(connection));
    }

    private void block(List<Line> lines) {
        blocked = lines.stream()
                .filter(Line::blocksSends)
                .collect(Collectors.toUnmodifiableMap(Line::topicId, line -> line.at(line.oldestMs())));
    }

    public List<HealthProblem> problems(Connection connection) throws SQLException {
        long nowMs = dialect.number(connection, "SELECT $now").orElseThrow();
        List<Line> lines = overdue.read(connection);
        block(lines);
        List<HealthProblem> problems = new ArrayList<>(RetentionRules.overdue(
                lines.stream().map(line -> line.at(nowMs)).distinct().toList()));
        problems.addAll(RetentionRules.lost(new LossRows(dialect).read(connection), nowMs));
        return problems;
    }

    /**
     * Lets sends resume without waiting for retention's next turn, after an operator has ended a group's hold.
     *
     * @param topic null for all
     */
    public void release(Connection connection, String group, @Nullable String topic) throws SQLException {
        overdue.removeIf(
                connection,
                line -> line.group().equals(group)
                        && (topic == null || (line.blocksSends() && line.topic().equals(topic))));
        refresh(connection);
    }
}
