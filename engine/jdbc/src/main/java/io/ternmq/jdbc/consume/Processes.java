package io.ternmq.jdbc.consume;

import io.ternmq.InvalidRequestException;
import io.ternmq.engine.MemberOptions;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.Dialect;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the live processes through their heartbeat rows. Runs on the thread that holds the connection, except for the
 * methods that only read the cached list of processes.
 */
final class Processes {

    private final Dialect dialect;
    private final DatabaseClock clock;
    private final String id;
    private final Duration lease;
    private volatile List<Row> alive = List.of();

    /** The member list last written to this process's row; confined to the thread that holds the connection. */
    private @Nullable String registered;

    /**
     * A group member as stored in a process row.
     *
     * @param topics its subscriptions, with each filter as {@link FilterText}
     */
    record Registration(String group, MemberOptions.Mode mode, String name, Map<String, String> topics) {

        private static Registration parse(String line) {
            String[] words = line.split(" ", 4);
            Map<String, String> topics = new TreeMap<>();
            for (String topic : words[3].split(",", -1)) {
                int equals = topic.indexOf('=');
                topics.put(
                        topic.substring(0, equals),
                        URLDecoder.decode(topic.substring(equals + 1), StandardCharsets.UTF_8));
            }
            return new Registration(words[0], MemberOptions.Mode.valueOf(words[1]), words[2], topics);
        }

        private String text() {
            return group
                    + ' '
                    + mode
                    + ' '
                    + name
                    + ' '
                    + new TreeMap<>(topics)
                            .entrySet().stream()
                                    .map(each -> each.getKey()
                                            + '='
                                            + URLEncoder.encode(each.getValue(), StandardCharsets.UTF_8))
                                    .collect(Collectors.joining(","));
        }

        private boolean shares(String wantedGroup, String topic) {
            return group.equals(wantedGroup) && mode == MemberOptions.Mode.LEASED && topics.containsKey(topic);
        }
    }

    private record Row(String id, List<Registration> members) {}

    /**
     * @param id a unique id of this process; never reused
     * @param lease how long it counts as alive after a heartbeat
     */
    Processes(Dialect dialect, DatabaseClock clock, String id, Duration lease) {
        this.dialect = dialect;
        this.clock = clock;
        this.id = id;
        this.lease = lease;
    }

    String id() {
        return id;
    }

    /** Writes the heartbeat and refreshes the list of live processes. */
    void heartbeat(Connection connection, List<Registration> members) throws SQLException {
        String text = String.join("\n", members.stream().map(Registration::text).toList());
        if (!text.equals(registered) || !dialect.heartbeat(connection, id, lease.toMillis())) {
            register(connection, text);
            registered = text;
        }
        refresh(connection);
    }

    private void register(Connection connection, String text) throws SQLException {
        String update = dialect.sql("UPDATE tern_process SET members = ? WHERE id = ?");
        try (PreparedStatement statement = connection.prepareStatement(update)) {
            statement.setString(1, text);
            statement.setString(2, id);
            if (statement.executeUpdate() == 0) {
                insert(connection, text);
            }
        }
        boolean unused = dialect.heartbeat(connection, id, lease.toMillis());
    }

    private void insert(Connection connection, String text) throws SQLException {
        String insert = dialect.insertIgnore("INSERT INTO tern_process (id, until, members) VALUES (?, $now + ?, ?)");
        try (PreparedStatement statement = connection.prepareStatement(insert)) {
            statement.setString(1, id);
            statement.setLong(2, lease.toMillis());
            statement.setString(3, text);
            statement.executeUpdate();
        }
    }

    /** Refreshes the list of live processes. */
    void refresh(Connection connection) throws SQLException {
        List<Row> rows = new ArrayList<>();
        String select = dialect.sql("SELECT id, members, until, $now FROM $present ORDER BY id");
        long nowMs = 0;
        try (PreparedStatement statement = connection.prepareStatement(select);
                ResultSet found = statement.executeQuery()) {
            while (found.next()) {
                nowMs = found.getLong(4);
                if (found.getLong(3) > nowMs) {
                    List<Registration> members = found.getString(2)
                            .lines()
                            .filter(line -> !line.isBlank())
                            .map(Registration::parse)
                            .toList();
                    rows.add(new Row(found.getString(1), members));
                }
            }
        }
        if (nowMs > 0) {
            clock.set(nowMs);
        }
        alive = rows;
    }

    /** Deregisters this process. */
    void leave(Connection connection) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement(dialect.sql("DELETE FROM tern_process WHERE id = ?"))) {
            statement.setString(1, id);
            statement.executeUpdate();
        }
    }

    /** Returns the processes that consume a topic for a group, in the same order in every process. */
    List<String> sharing(String group, String topic) {
        return alive.stream()
                .filter(row -> row.members().stream().anyMatch(each -> each.shares(group, topic)))
                .map(Row::id)
                .toList();
    }

    /**
     * A filtered-out message counts as consumed for the whole group, so all members must use the same filter.
     *
     * @throws InvalidRequestException if a member in another process has a different filter
     */
    void requireSameFilters(Registration member) {
        member.topics()
                .forEach((topic, filter) -> alive.stream()
                        .filter(row -> !row.id().equals(id))
                        .flatMap(row -> row.members().stream())
                        .filter(each -> each.shares(member.group(), topic))
                        .map(each -> each.topics().getOrDefault(topic, filter))
                        .filter(theirs -> !theirs.equals(filter))
                        .findFirst()
                        .ifPresent(theirs -> {
                            throw GroupTopic.filterMismatch(member.group(), topic, filter, theirs);
                        }));
    }

    /** Returns the names of a group's members in other processes. */
    Set<String> othersIn(String group) {
        Set<String> names = new TreeSet<>();
        for (Row row : alive) {
            if (!row.id().equals(id)) {
                row.members().stream()
                        .filter(each -> each.group().equals(group))
                        .forEach(each -> names.add(each.name()));
            }
        }
        return names;
    }

    /** Returns the ids of the live processes. */
    Set<String> ids() {
        Set<String> ids = new HashSet<>();
        alive.forEach(row -> ids.add(row.id()));
        return ids;
    }
}
