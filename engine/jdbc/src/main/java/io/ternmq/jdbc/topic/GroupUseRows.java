package io.ternmq.jdbc.topic;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.state.Entry;
import io.ternmq.jdbc.state.EntryRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stores, by group, a time after which it has had no member. A process with a member keeps that time in the future, so it
 * stays true if the process crashes. Runs on the thread that holds the connection.
 */
public record GroupUseRows(Dialect dialect) {
    private static final String SPACE = "group-use";
    private static final long AHEAD_MS = 10 * 60_000;
    private static final long RENEWED_BEFORE_MS = AHEAD_MS / 5;

    /** Call for a group with a member. Returns when the next call is due. */
    public long extend(Connection connection, String group, long nowMs) throws SQLException {
        Optional<String> stored = new EntryRows(dialect)
                .update(
                        connection,
                        SPACE,
                        group,
                        known -> known.filter(until -> Long.parseLong(until) - RENEWED_BEFORE_MS > nowMs)
                                .or(() -> Optional.of(Long.toString(nowMs + AHEAD_MS))));
        return Long.parseLong(stored.orElseThrow()) - RENEWED_BEFORE_MS;
    }

    /** Starts the time of a group that has none, and no member. */
    public void start(Connection connection, String group, long nowMs) throws SQLException {
        var _ = new EntryRows(dialect)
                .update(connection, SPACE, group, known -> known.or(() -> Optional.of(Long.toString(nowMs))));
    }

    /**
     * Returns the later of the stored time and the last change of the offsets, for the groups that have a stored time.
     *
     * @param group null for all
     */
    public Map<String, Long> usedUntilMs(Connection connection, @Nullable Group group) throws SQLException {
        var entries = new EntryRows(dialect);
        Map<String, Long> times = new HashMap<>();
        for (Entry entry : group == null
                ? entries.list(connection, SPACE, "", Integer.MAX_VALUE)
                : entries.get(connection, SPACE, group.name()).stream().toList()) {
            times.put(entry.name(), Long.valueOf(entry.value()));
        }
        String select = "SELECT g.name, max(c.noted) FROM tern_claim c JOIN tern_grp g ON g.id = c.grp"
                + (group == null ? "" : " WHERE g.id = " + group.id()) + " GROUP BY g.name";
        dialect.map(connection, select, row -> Map.entry(row.getString(1), row.getLong(2)))
                .forEach((name, notedMs) -> times.computeIfPresent(name, (_, untilMs) -> Math.max(untilMs, notedMs)));
        return times;
    }

    /** Removes the group's time unless it is after the given one, or a member joins meanwhile. Returns whether it did. */
    boolean removeIfUnused(Connection connection, Group group, long sinceMs) throws SQLException {
        var entries = new EntryRows(dialect);
        long version = entries.version(connection, SPACE, group.name());
        return usedUntilMs(connection, group).getOrDefault(group.name(), Long.MAX_VALUE) <= sinceMs
                && entries.delete(connection, SPACE, group.name(), version);
    }

    void remove(Connection connection, Group group) throws SQLException {
        dialect.update(connection, "DELETE FROM tern_entry WHERE space = ? AND name = ?", SPACE, group.name());
    }
}
