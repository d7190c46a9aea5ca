package io.ternmq.jdbc;

import io.ternmq.Health;
import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.TopicDescription;
import io.ternmq.UnsupportedException;
import io.ternmq.engine.EngineAdmin;
import io.ternmq.engine.OffsetRange;
import io.ternmq.jdbc.consume.Consuming;
import io.ternmq.jdbc.read.LogReader;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.Part;
import io.ternmq.jdbc.topic.Topic;
import io.ternmq.jdbc.topic.Topics;
import io.ternmq.runtime.message.Moments;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The admin operations of a database queue. Thread-safe. */
final class JdbcAdmin implements EngineAdmin {

    private final Session session;
    private final Dialect dialect;
    private final Topics topics;
    private final LogReader log;
    private final Consuming consuming;
    private final DatabaseHealth health;

    JdbcAdmin(
            Session session,
            Dialect dialect,
            Topics topics,
            LogReader log,
            Consuming consuming,
            DatabaseHealth health) {
        this.session = session;
        this.dialect = dialect;
        this.topics = topics;
        this.log = log;
        this.consuming = consuming;
        this.health = health;
    }

    @Override
    public CompletableFuture<List<String>> topics() {
        return topics.names();
    }

    @Override
    public CompletableFuture<Optional<TopicDescription>> topic(String name) {
        return topics.find(name)
                .thenCompose(found -> found.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : session.ask(
                                "describing topic '" + name + "'", connection -> describe(connection, found.get())));
    }

    private Optional<TopicDescription> describe(Connection connection, Topic topic) throws SQLException {
        long messages = 0;
        for (Part part : topic.parts()) {
            OffsetRange range = log.range(connection, part);
            messages += range.end() - range.begin();
        }
        String select = dialect.sql("SELECT count(*) FROM tern_waiting w JOIN tern_part p ON p.id = w.part"
                + " WHERE p.topic = ? AND w.half IS NULL AND w.due > $now");
        try (PreparedStatement statement = connection.prepareStatement(select)) {
            statement.setInt(1, topic.id());
            try (ResultSet row = statement.executeQuery()) {
                row.next();
                return Optional.of(new TopicDescription(topic.name(), topic.partitions(), messages, row.getLong(1)));
            }
        }
    }

    @Override
    public CompletableFuture<Void> putTopic(String name, int partitions, Map<String, String> attributes) {
        if (!attributes.isEmpty()) {
            return CompletableFuture.failedFuture(new UnsupportedException(
                    "attributes: " + attributes + " (expected: none, topics in a database have no attributes)"));
        }
        return topics.put(name, partitions).thenAccept(topic -> {});
    }

    @Override
    public CompletableFuture<Boolean> deleteTopic(String name) {
        return topics.delete(name);
    }

    @Override
    public CompletableFuture<List<String>> groups() {
        return topics.groupNames();
    }

    @Override
    public CompletableFuture<Boolean> deleteGroup(String name) {
        return topics.deleteGroup(name);
    }

    @Override
    public CompletableFuture<Health> health() {
        return health.ask();
    }

    @Override
    public CompletableFuture<Void> reset(String group, String topicName, Instant time) {
        return topics.find(topicName).thenCompose(found -> {
            Topic topic = found.orElseThrow(
                    () -> new InvalidRequestException("topic: '" + topicName + "' (expected: one that exists)"));
            return session.ask("finding offsets by time in topic '" + topicName + "'", connection -> {
                        Map<Partition, Long> offsets = new LinkedHashMap<>();
                        for (Part part : topic.parts()) {
                            offsets.put(part.partition(), log.positionAt(connection, part, Moments.ms(time)));
                        }
                        return offsets;
                    })
                    .thenCompose(offsets -> consuming.reset(group, offsets));
        });
    }
}
