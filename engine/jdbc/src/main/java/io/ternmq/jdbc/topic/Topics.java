package io.ternmq.jdbc.topic;

import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The catalog of topics and groups. Entries in use are cached, and topics are refreshed at each heartbeat.
 * Thread-safe.
 */
public final class Topics {

    /** The broker name in all partitions of a database queue. */
    public static final String BROKER = "database";

    /** Retries after the first delivery. */
    private static final int RETRIES = 16;

    private static final int PARTITIONS_MAX = 1_024;
    private static final int REMEMBERED_MAX = 10_000;

    private static final String SELECT = "SELECT t.id, t.name, t.partitions, p.id, p.no, p.log, p.first, p.earlier"
            + " FROM tern_topic t JOIN tern_part p ON p.topic = t.id WHERE ";

    private final Session session;
    private final Dialect dialect;
    private final int partitions;
    private final Map<String, Topic> known = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<List<Partition>>> writable = new ConcurrentHashMap<>();
    private final Map<String, Group> groups = new ConcurrentHashMap<>();

    /** @param partitions the partition count of auto-created topics */
    public Topics(Session session, Dialect dialect, int partitions) {
        this.session = session;
        this.dialect = dialect;
        this.partitions = partitions;
    }

    /** Returns a topic's writable partitions in order, creating the topic if needed. */
    public CompletableFuture<List<Partition>> writable(String name) {
        CompletableFuture<List<Partition>> remembered = writable.get(name);
        if (remembered != null) {
            return remembered;
        }
        return made(name).thenApply(Topics::writable);
    }

    private static List<Partition> writable(Topic topic) {
        return List.copyOf(topic.partitions()
                .subList(0, Math.min(topic.writable(), topic.parts().size())));
    }

    /** Returns the cached topic, or null if it does not exist or is not cached. */
    public @Nullable Topic remembered(String name) {
        return known.get(name);
    }

    /**
     * Returns the cached partition.
     *
     * @throws InvalidRequestException if it does not exist or its topic is not cached
     */
    public Part part(Partition partition) {
        Topic topic = known.get(partition.topic());
        if (topic == null
                || partition.id() < 0
                || partition.id() >= topic.parts().size()) {
            throw new InvalidRequestException("partition: " + partition + " (expected: one that exists)");
        }
        return topic.parts().get(partition.id());
    }

    public CompletableFuture<Topic> made(String name) {
        Topic remembered = known.get(name);
        if (remembered != null) {
            return CompletableFuture.completedFuture(remembered);
        }
        try {
            Names.checkTopic(name);
        } catch (InvalidRequestException e) {
            return CompletableFuture.failedFuture(e);
        }
        return session.ask("creating topic '" + name + "'", connection -> {
            Topic found = load(connection, name);
            if (found != null) {
                return found;
            }
            int count =
                    name.startsWith(Names.DEAD_LETTER_PREFIX) || name.startsWith(Names.RETRY_PREFIX) ? 1 : partitions;
            return put(connection, name, count);
        });
    }

    /** Loads a topic from the database; empty if it does not exist. */
    public CompletableFuture<Optional<Topic>> find(String name) {
        return session.ask(
                "loading topic '" + name + "'", connection -> Optional.ofNullable(load(connection, name)));
    }

    /** Creates a topic or changes its partition count. Removed partitions remain readable. */
    public CompletableFuture<Topic> put(String name, int count) {
        try {
            Names.checkTopic(name);
            if (count < 1 || count > PARTITIONS_MAX) {
                throw new InvalidRequestException("partitions: " + count + " (expected: 1 to " + PARTITIONS_MAX + ")");
            }
        } catch (InvalidRequestException e) {
            return CompletableFuture.failedFuture(e);
        }
        return session.ask("putting topic '" + name + "'", connection -> put(connection, name, count));
    }

    private Topic put(Connection connection, String name, int count) throws SQLException {
        Topic existing = load(connection, name);
        if (existing == null
                || existing.parts().size() < count) { // an ignored INSERT still uses up ids, which have 31 bits
            insert(connection, name, count);
        }
        update(connection, dialect.sql("UPDATE tern_topic SET partitions = ? WHERE name = ?"), count, name);
        Topic topic = load(connection, name);
        if (topic == null) {
            throw new InvalidRequestException("topic: '" + name + "' was deleted while it was being created");
        }
        return topic;
    }

    private void insert(Connection connection, String name, int count) throws SQLException {
        update(connection, dialect.insertNew("INSERT INTO tern_topic (name, partitions) VALUES (?, ?)"), name, count);
        // One statement: a process that saw only some of the partitions would route keys differently from the others.
        String part = dialect.family().equals("mysql")
                ? "INSERT INTO tern_part (topic, no, log, first, earlier, next) SELECT t.id, n.no, l.number, 0, '', 0"
                : "INSERT INTO tern_part (topic, no, log, first, earlier) SELECT t.id, n.no, l.number, 0, ''";
        String numbers = dialect.family().equals("mysql")
                ? IntStream.range(0, count)
                        .mapToObj(no -> "SELECT " + no + " AS no")
                        .collect(Collectors.joining(" UNION ALL "))
                : "SELECT generate_series(0, " + (count - 1) + ") AS no";
        update(
                connection,
                dialect.insertNew(part + " FROM tern_topic t CROSS JOIN (SELECT max(number) AS number FROM tern_logs) l"
                        + " CROSS JOIN (" + numbers + ") n WHERE t.name = ? ORDER BY n.no"),
                name);
    }

    /**
     * Deletes a topic. Its messages become unreachable, and remain until their log table is emptied.
     *
     * @return false if it did not exist
     */
    public CompletableFuture<Boolean> delete(String name) {
        return session.ask("deleting topic '" + name + "'", connection -> {
            Topic topic = load(connection, name);
            if (topic == null) {
                return false;
            }
            boolean deleted = update(connection, dialect.sql("DELETE FROM tern_topic WHERE id = ?"), topic.id()) == 1;
            for (Part part : topic.parts()) {
                update(connection, dialect.sql("DELETE FROM tern_part WHERE id = ?"), part.id());
                dialect.deleteUnlocked(connection, "tern_waiting", List.of("seq"), "part = " + part.id());
                forgetProgress(connection, "part", part.id());
            }
            forget(name);
            return deleted;
        });
    }

    /** Lists the topic names in order, without system topics. */
    public CompletableFuture<List<String>> names() {
        return session.ask(
                "listing topics",
                connection -> names(connection, "tern_topic").stream()
                        .filter(name -> !Names.isHidden(name))
                        .toList());
    }

    /** Lists the topic names in order, including system topics. */
    public CompletableFuture<List<String>> allNames() {
        return session.ask("listing topics", connection -> names(connection, "tern_topic"));
    }

    private List<String> names(Connection connection, String table) throws SQLException {
        List<String> names = new ArrayList<>();
        try (PreparedStatement statement =
                        connection.prepareStatement(dialect.sql("SELECT name FROM " + table + " ORDER BY name"));
                ResultSet rows = statement.executeQuery()) {
            while (rows.next()) {
                names.add(rows.getString(1));
            }
        }
        return names;
    }

    /** Reloads all cached topics, on the thread that holds the connection. */
    public void refresh(Connection connection) throws SQLException {
        for (String name : List.copyOf(known.keySet())) {
            Topic unused = load(connection, name);
        }
    }

    /** Reloads one topic, on the thread that holds the connection. */
    public void refresh(Connection connection, String name) throws SQLException {
        Topic unused = load(connection, name);
    }

    private @Nullable Topic load(Connection connection, String name) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement(dialect.sql(SELECT + "t.name = ? ORDER BY p.no"))) {
            statement.setString(1, name);
            try (ResultSet rows = statement.executeQuery()) {
                List<Part> parts = new ArrayList<>();
                int id = 0;
                int count = 0;
                while (rows.next()) {
                    id = rows.getInt(1);
                    count = rows.getInt(3);
                    Partition partition = new Partition(name, BROKER, rows.getInt(5));
                    parts.add(Part.of(rows.getInt(4), partition, rows.getLong(6), rows.getLong(7), rows.getString(8)));
                }
                if (parts.isEmpty()) {
                    forget(name);
                    return null;
                }
                return remember(new Topic(id, name, count, parts));
            }
        }
    }

    private Topic remember(Topic topic) {
        if (known.size() >= REMEMBERED_MAX) {
            known.clear();
            writable.clear();
        }
        known.put(topic.name(), topic);
        writable.put(topic.name(), CompletableFuture.completedFuture(writable(topic)));
        return topic;
    }

    private void forget(String name) {
        known.remove(name);
        writable.remove(name);
    }

    public CompletableFuture<Group> madeGroup(String name) {
        Group remembered = groups.get(name);
        if (remembered != null) {
            return CompletableFuture.completedFuture(remembered);
        }
        try {
            Names.checkGroup(name);
        } catch (InvalidRequestException e) {
            return CompletableFuture.failedFuture(e);
        }
        return session.ask("creating group '" + name + "'", connection -> {
            Group found = loadGroup(connection, name);
            if (found == null) {
                String insertion = dialect.insertNew("INSERT INTO tern_grp (name, attempts) VALUES (?, ?)");
                update(connection, insertion, name, 1 + RETRIES);
                found = loadGroup(connection, name);
            }
            if (found == null) {
                throw new InvalidRequestException("group: '" + name + "' was deleted while it was being created");
            }
            return found;
        });
    }

    /** Returns the id of a cached group, or 0. */
    public int rememberedGroup(String name) {
        Group group = groups.get(name);
        return group == null ? 0 : group.id();
    }

    /** Loads a group from the database; empty if it does not exist. */
    public CompletableFuture<Optional<Group>> findGroup(String name) {
        return session.ask(
                "loading group '" + name + "'", connection -> Optional.ofNullable(loadGroup(connection, name)));
    }

    private @Nullable Group loadGroup(Connection connection, String name) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement(dialect.sql("SELECT id, attempts FROM tern_grp WHERE name = ?"))) {
            statement.setString(1, name);
            try (ResultSet row = statement.executeQuery()) {
                if (!row.next()) {
                    groups.remove(name);
                    return null;
                }
                Group group = new Group(row.getInt(1), name, row.getInt(2));
                groups.put(name, group);
                return group;
            }
        }
    }

    /** Lists the group names in order. */
    public CompletableFuture<List<String>> groupNames() {
        return session.ask("listing groups", connection -> names(connection, "tern_grp"));
    }

    /**
     * Deletes a group and its progress.
     *
     * @return false if it did not exist
     */
    public CompletableFuture<Boolean> deleteGroup(String name) {
        return session.ask("deleting group '" + name + "'", connection -> {
            Group group = loadGroup(connection, name);
            if (group == null) {
                return false;
            }
            groups.remove(name);
            boolean deleted = update(connection, dialect.sql("DELETE FROM tern_grp WHERE id = ?"), group.id()) == 1;
            forgetProgress(connection, "grp", group.id());
            return deleted;
        });
    }

    /** @param column {@code grp} or {@code part}, depending on what the number identifies */
    private void forgetProgress(Connection connection, String column, int number) throws SQLException {
        dialect.deleteUnlocked(connection, "tern_once", Dialect.ONCE_KEY, column + " = " + number);
        List<String> tables = new ArrayList<>(List.of("tern_claim", "tern_answered"));
        if (dialect.appendsNotes()) {
            tables.add("tern_note");
        }
        for (String table : tables) {
            update(connection, dialect.sql("DELETE FROM " + table + " WHERE " + column + " = ?"), number);
        }
    }

    private static int update(Connection connection, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            return statement.executeUpdate();
        }
    }
}
