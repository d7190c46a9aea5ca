package io.ternmq.jdbc;

import io.ternmq.Lag;
import io.ternmq.Partition;
import io.ternmq.jdbc.consume.GroupPosition;
import io.ternmq.jdbc.consume.JdbcConsumers;
import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopic;
import io.ternmq.jdbc.topic.JdbcTopics;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Computes consumer group lag. Thread-safe. */
final class GroupLag {

    private final Session session;
    private final JdbcTopics jdbcTopics;
    private final LogTableReader log;
    private final JdbcConsumers jdbcConsumers;
    private final DatabaseClock clock;

    GroupLag(
            Session session,
            JdbcTopics jdbcTopics,
            LogTableReader log,
            JdbcConsumers jdbcConsumers,
            DatabaseClock clock) {
        this.session = session;
        this.jdbcTopics = jdbcTopics;
        this.log = log;
        this.jdbcConsumers = jdbcConsumers;
        this.clock = clock;
    }

    CompletableFuture<Lag> of(String group, String topicName) {
        return jdbcTopics
                .find(topicName)
                .thenCombine(jdbcTopics.findGroup(group), (topic, found) -> found.flatMap(any -> topic))
                .thenCompose(topic -> topic.isEmpty()
                        ? CompletableFuture.completedFuture(Lag.NONE)
                        : jdbcConsumers
                                .positions(group)
                                .thenCompose(positions -> session.submit(
                                        "computing the lag of '" + group + "'",
                                        connection -> lag(connection, topic.get(), positions))));
    }

    /** @param positions the group's position in each partition that it has consumed */
    private Lag lag(Connection connection, JdbcTopic jdbcTopic, Map<Partition, GroupPosition> positions)
            throws SQLException {
        Lag lag = Lag.NONE;
        for (JdbcPartition jdbcPartition : jdbcTopic.parts()) {
            GroupPosition position = positions.getOrDefault(jdbcPartition.partition(), GroupPosition.START);
            long left = position.lag(
                    jdbcPartition.begin(), log.range(connection, jdbcPartition).end());
            if (left > 0) {
                long sinceMs = log.storedMs(connection, jdbcPartition, position.oldest(jdbcPartition.begin()));
                long ageMs = sinceMs == Long.MIN_VALUE ? 0 : Math.max(0, clock.nowMs() - sinceMs);
                lag = lag.plus(new Lag(left, Duration.ofMillis(ageMs)));
            }
        }
        return lag;
    }
}
