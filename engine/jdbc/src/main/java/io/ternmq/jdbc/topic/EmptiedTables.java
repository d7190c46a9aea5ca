package io.ternmq.jdbc.topic;

import io.ternmq.jdbc.schema.InitialRows;
import io.ternmq.jdbc.sql.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Notices that all tables were emptied, as test suites do, and inserts the topics and groups that this process has
 * cached again. They keep their ids, because a send within a transaction has stored its row under a cached id without
 * asking. Thread-safe; runs on the thread that holds the connection.
 */
final class EmptiedTables {
    final RecentLosses<JdbcTopic> lostTopics;
    final RecentLosses<Group> lostGroups;

    private final Dialect dialect;
    private final JdbcTopics topics;
    private final InitialRows initial;

    /** That of the rows which the cache belongs to; empty before the first check. */
    private volatile Optional<Long> stamp = Optional.empty();

    private volatile int restorations;
    private volatile Runnable listener = () -> {};

    EmptiedTables(Dialect dialect, JdbcTopics topics, LongSupplier nanoTime) {
        this.lostTopics = new RecentLosses<>(JdbcTopic::name, nanoTime);
        this.lostGroups = new RecentLosses<>(Group::name, nanoTime);
        this.dialect = dialect;
        this.topics = topics;
        this.initial = new InitialRows(dialect);
    }

    void setListener(Runnable onEmptied) {
        listener = onEmptied;
    }

    /** Returns a number that changes after each restoration. */
    int restorations() {
        return restorations;
    }

    /** Does nothing within a transaction, whose rollback would undo the restoration. */
    void check(Connection connection) throws SQLException {
        lostTopics.expire();
        lostGroups.expire();
        if (connection.getAutoCommit()
                && (stamp.isEmpty() || !initial.stamp(connection).equals(stamp))) {
            restoreIfNeeded(connection);
        }
    }

    private synchronized void restoreIfNeeded(Connection connection) throws SQLException {
        Optional<Long> stored = initial.stamp(connection);
        if (stored.isPresent() && (stamp.isEmpty() || stored.equals(stamp))) {
            stamp = stored;
            return;
        }
        List<JdbcTopic> cachedTopics = lostTopics.addTo(topics.cachedTopics());
        List<Group> cachedGroups = lostGroups.addTo(topics.cachedGroups());
        listener.run();
        if (stored.isEmpty()) {
            initial.restore(connection);
            stored = initial.stamp(connection);
        }
        int idMax = Stream.of(
                        cachedTopics.stream().map(JdbcTopic::id),
                        cachedTopics.stream()
                                .flatMap(topic -> topic.parts().stream())
                                .map(JdbcPartition::id),
                        cachedGroups.stream().map(Group::id))
                .flatMap(ids -> ids)
                .reduce(0, Math::max);
        boolean keepsIds = initial.skipIds(connection, idMax);
        for (JdbcTopic topic : cachedTopics) {
            restore(connection, topic, keepsIds);
        }
        for (Group group : cachedGroups) {
            restore(connection, group, keepsIds);
        }
        // The suite may still be emptying tables. Then the old stamp makes the next check begin again.
        stamp = stored.isPresent() ? stored : stamp;
        restorations++;
    }

    private void restore(Connection connection, JdbcTopic topic, boolean keepsIds) throws SQLException {
        String insert = "INSERT INTO tern_topic (id, name, partitions) VALUES (?, ?, ?)";
        if (!(keepsIds && dialect.insertIfAbsent(connection, insert, topic.id(), topic.name(), topic.writable()))) {
            var _ = topics.insertTopic(connection, topic.name(), topic.writable());
        }
        for (int id : ids(connection, "SELECT id FROM tern_topic WHERE name = ?", topic.name())) {
            String selectParts = "SELECT id FROM tern_part WHERE topic = ? ORDER BY no";
            boolean lacksParts = ids(connection, selectParts, id).isEmpty();
            new StoredAttributes(dialect, StoredAttributes.TOPICS).putIfAbsent(connection, id, topic.attributes());
            if (lacksParts && !(keepsIds && id == topic.id() && insertPartitions(connection, topic))) {
                topics.insertStoredPartitions(connection, topic.name());
            }
            moveWaiting(connection, topic, ids(connection, selectParts, id));
        }
    }

    /** Inserts all partitions with their ids, or none. */
    private boolean insertPartitions(Connection connection, JdbcTopic topic) throws SQLException {
        String ids =
                topic.parts().stream().map(part -> Integer.toString(part.id())).collect(Collectors.joining(", "));
        if (!ids(connection, "SELECT id FROM tern_part WHERE id IN (" + ids + ")")
                .isEmpty()) {
            return false;
        }
        long log =
                dialect.number(connection, "SELECT max(number) FROM tern_logs").orElseThrow();
        String rows = topic.parts().stream()
                .map(part -> "(" + part.id() + ", " + topic.id() + ", "
                        + part.partition().id() + ", " + log + ", 0, ''" + (dialect.isMySql() ? ", 0)" : ")"))
                .collect(Collectors.joining(", "));
        return dialect.insertIfAbsent(
                connection,
                "INSERT INTO tern_part (id, topic, no, log, first, earlier" + (dialect.isMySql() ? ", next" : "")
                        + ") VALUES " + rows);
    }

    /** If the topic has got other ids, moves the rows that were sent to its cached ones meanwhile. */
    private void moveWaiting(Connection connection, JdbcTopic topic, List<Integer> stored) throws SQLException {
        for (int no = 0; no < topic.parts().size() && !stored.isEmpty(); no++) {
            int cached = topic.parts().get(no).id();
            if (!stored.contains(cached)) {
                dialect.update(
                        connection,
                        "UPDATE tern_waiting SET part = ? WHERE part = ?"
                                + " AND NOT EXISTS (SELECT 1 FROM tern_part WHERE id = ?)",
                        stored.get(no % stored.size()),
                        cached,
                        cached);
            }
        }
    }

    private void restore(Connection connection, Group group, boolean keepsIds) throws SQLException {
        String withId = "INSERT INTO tern_grp (name, attempts, id) VALUES (?, ?, ?)";
        String withoutId = "INSERT INTO tern_grp (name, attempts) VALUES (?, ?)";
        if (!(keepsIds && dialect.insertIfAbsent(connection, withId, group.name(), group.attempts(), group.id()))) {
            dialect.insertIfAbsent(connection, withoutId, group.name(), group.attempts());
        }
        for (int id : ids(connection, "SELECT id FROM tern_grp WHERE name = ?", group.name())) {
            new StoredAttributes(dialect, StoredAttributes.GROUPS).putIfAbsent(connection, id, group.attributes());
        }
    }

    private List<Integer> ids(Connection connection, String select, Object... values) throws SQLException {
        return dialect.query(connection, select, row -> row.getInt(1), values);
    }
}
