package io.ternmq.jdbc;

import io.ternmq.TernMQException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.common.IdleChecks;
import io.ternmq.admin.common.TemporaryGroups;
import io.ternmq.jdbc.consume.JdbcConsumers;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.state.DeclaredGroupRows;
import io.ternmq.jdbc.state.Entry;
import io.ternmq.jdbc.state.EntryRows;
import io.ternmq.jdbc.topic.Group;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.jdbc.topic.JdbcTopics;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the {@link TemporaryGroups} that are unused. Every process checks for itself, because only it can tell that
 * it has reached the database all the time. The settings are stored, so that a process without them deletes no more
 * than the others. One thread at a time calls {@link #run}.
 */
final class AbandonedGroupRows {
    private static final Logger LOG = LoggerFactory.getLogger(AbandonedGroupRows.class);
    private static final String SPACE = "temporary-groups";
    private static final int SETTINGS_MAX = 2;
    private static final long PERIOD_MS_MAX = 60_000;

    private final Dialect dialect;
    private final Session session;
    private final Map<String, String> explicit;
    private final Duration period;
    private final IdleChecks checks;
    private volatile boolean isStored;

    /** By group without members, at the previous check. Confined to the thread that holds the connection. */
    private Map<String, String> traces = Map.of();

    /** @param explicit the settings that this process was given */
    AbandonedGroupRows(Dialect dialect, Session session, Map<String, String> explicit) {
        this.dialect = dialect;
        this.session = session;
        this.explicit = explicit;
        this.period = Duration.ofMillis(
                Math.min(PERIOD_MS_MAX, TemporaryGroups.of(explicit).timeoutMs()));
        this.checks = new IdleChecks(period.toMillis());
    }

    /** Returns the least time between the end of one {@link #run} and the next. */
    Duration period() {
        return period;
    }

    /** Stores this process's settings, unless it has done so. */
    void storeSettings(Connection connection) throws SQLException {
        if (!isStored) {
            for (Map.Entry<String, String> setting : explicit.entrySet()) {
                new EntryRows(dialect)
                        .update(connection, SPACE, setting.getKey(), _ -> Optional.of(setting.getValue()));
            }
            isStored = true;
        }
    }

    /** Blocks. */
    void run(JdbcConsumers consumers, Supplier<ServerAdmin> admin) {
        try {
            Unused unused = session.submit("finding unused groups", open -> unused(open, consumers))
                    .join();
            for (String group : checks.count(unused.groups, unused.timeoutMs)) {
                if (admin.get().groups().remove(group, true)) {
                    LOG.info(
                            "Deleted the unused group '{}' and its offsets, because its name matches {}",
                            NameEscaping.unescapeGroup(group),
                            TemporaryGroups.NAMES);
                    var _ = admin.get().topics().remove(JdbcNames.RETRY_PREFIX + group);
                }
            }
        } catch (TernMQException | AdminException | CompletionException outage) {
            LOG.debug("Failed to check for abandoned groups, starting again: {}", outage.getMessage());
            checks.restart();
        }
    }

    private record Unused(List<String> groups, long timeoutMs) {}

    private Unused unused(Connection connection, JdbcConsumers consumers) throws SQLException {
        Map<String, String> before = traces;
        traces = Map.of();
        storeSettings(connection);
        TemporaryGroups temporary = TemporaryGroups.of(new EntryRows(dialect)
                .list(connection, SPACE, "", SETTINGS_MAX).stream()
                        .collect(Collectors.toMap(Entry::name, Entry::value)));
        String undeclared = Group.select(dialect) + "g.attempts = " + (1 + JdbcTopics.RETRIES);
        List<Group> groups = dialect.query(connection, undeclared, Group::read).stream()
                .filter(group -> group.attributes().isEmpty() && temporary.isGenerated(group.name()))
                .toList();
        Set<String> live = groups.isEmpty() ? Set.of() : consumers.liveGroups(connection);
        var declared = new DeclaredGroupRows(new EntryRows(dialect));
        Map<String, String> found = new HashMap<>();
        for (Group group : groups) {
            if (!live.contains(group.name()) && !declared.contains(connection, group.name())) {
                trace(connection, group).ifPresent(trace -> found.put(group.name(), trace));
            }
        }
        traces = found;
        return new Unused(
                found.keySet().stream()
                        .filter(group -> Objects.equals(found.get(group), before.get(group)))
                        .toList(),
                temporary.timeoutMs());
    }

    /**
     * Returns a text that changes if a member comes and goes between two checks, as one for HTTP does. Empty if the
     * group has no offsets: it then holds nothing, and may be one that an outbox keeps for {@code once}.
     */
    private Optional<String> trace(Connection connection, Group group) throws SQLException {
        String select = "SELECT grp, count(*), sum(epoch), sum(done) FROM tern_claim WHERE grp = ? GROUP BY grp";
        return dialect.first(
                connection,
                select,
                row -> String.join(" ", row.getString(1), row.getString(2), row.getString(3), row.getString(4)),
                group.id());
    }
}
