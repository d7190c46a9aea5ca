package io.ternmq.jdbc;

import io.ternmq.Health;
import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.TopicDescription;
import io.ternmq.engine.EngineAdmin;
import io.ternmq.engine.OffsetRange;
import io.ternmq.jdbc.consume.JdbcConsumers;
import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopic;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.runtime.message.EpochMillis;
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
    private final JdbcTopics jdbcTopics;
    private final LogTableReader log;
    private final JdbcConsumers jdbcConsumers;
    private final DatabaseHealth health;

    JdbcAdmin(
            Session session,
            Dialect dialect,
            JdbcTopics jdbcTopics,
            LogTableReader log,
            JdbcConsumers jdbcConsumers,
            DatabaseHealth health) {
        this.session = session;
        this.dialect = dialect;
        this.jdbcTopics = jdbcTopics;
        this.log = log;
        this.jdbcConsumers = jdbcConsumers;
        this.health = health;
    }

    @Override
    public CompletableFuture<List<String>> topics() {
        return jdbcTopics.names();
    }

    @Override
    public CompletableFuture<Optional<TopicDescription>> topic(String name) {
        return jdbcTopics
                .find(name)
                .thenCompose(found -> found.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : session.submit(
                                "describing topic '" + name + "'", connection -> describe(connection, found.get())));
    }

    private Optional<TopicDescription> describe(Connection connection, JdbcTopic jdbcTopic) throws SQLException {
        long messages = 0;
        for (JdbcPartition jdbcPartition : jdbcTopic.parts()) {
            OffsetRange range = log.range(connection, jdbcPartition);
            messages += range.end() - range.begin();
        }
        String select = dialect.sql("SELECT count(*) FROM tern_waiting w JOIN tern_part p ON p.id = w.part"
                + " WHERE p.topic = ? AND w.half IS NULL AND w.due > $now");
        try (PreparedStatement statement = connection.prepareStatement(select)) {
            statement.setInt(1, jdbcTopic.id());
            try (ResultSet row = statement.executeQuery()) {
                row.next();
                return Optional.of(
                        new TopicDescription(jdbcTopic.name(), jdbcTopic.partitions(), messages, row.getLong(1)));
            }
        }
    }

    @Override
    public CompletableFuture<Void> putTopic(String name, int partitions, Map<String, String> attributes) {

        return jdbcTopics.put(name, partitions, attributes).thenAccept(jdbcTopic -> {});
    }

    @Override
    public CompletableFuture<Boolean> deleteTopic(String name) {
        return jdbcTopics.delete(name);
    }

    @Override
    public CompletableFuture<List<String>> groups() {
        return jdbcTopics.groupNames();
    }

    @Override
    public CompletableFuture<Boolean> deleteGroup(String name) {
        return jdbcTopics.deleteGroup(name);
    }

    @Override
    public CompletableFuture<Health> health() {
        return health.check();
    }

    @Override
    public CompletableFuture<Void> reset(String group, String topicName, Instant time) {
        return jdbcTopics.find(topicName).thenCompose(found -> {
            JdbcTopic jdbcTopic = found.orElseThrow(
                    () -> new InvalidRequestException("topic: '" + topicName + "' (expected: one that exists)"));
            return session.submit("finding offsets by time in topic '" + topicName + "'", connection -> {
                        Map<Partition, Long> offsets = new LinkedHashMap<>();
                        for (JdbcPartition jdbcPartition : jdbcTopic.parts()) {
                            offsets.put(
                                    jdbcPartition.partition(),
                                    log.positionAt(connection, jdbcPartition, EpochMillis.ms(time)));
                        }
                        return offsets;
                    })
                    .thenCompose(offsets -> jdbcConsumers.reset(group, offsets));
        });
    }
}
