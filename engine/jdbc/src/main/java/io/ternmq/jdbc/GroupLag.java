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
record GroupLag(Session session, JdbcTopics topics, LogTableReader log, JdbcConsumers consumers, DatabaseClock clock) {

    CompletableFuture<Lag> of(String group, String topicName) {
        return topics.find(topicName)
                .thenCombine(topics.findGroup(group), (topic, found) -> found.flatMap(any -> topic))
                .thenCompose(topic -> topic.isEmpty()
                        ? CompletableFuture.completedFuture(Lag.NONE)
                        : consumers
                                .positions(group)
                                .thenCompose(positions -> session.submit(
                                        "computing the lag of '" + group + "'",
                                        connection -> lag(connection, topic.get(), positions))));
    }

    private Lag lag(Connection connection, JdbcTopic topic, Map<Partition, GroupPosition> positions)
            throws SQLException {
        Lag lag = Lag.NONE;
        for (JdbcPartition part : topic.parts()) {
            GroupPosition position = positions.getOrDefault(part.partition(), GroupPosition.START);
            long left = position.lag(part.begin(), log.range(connection, part).end());
            if (left > 0) {
                long sinceMs = log.storedMs(connection, part, position.oldest(part.begin()));
                long ageMs = sinceMs == Long.MIN_VALUE ? 0 : Math.max(0, clock.nowMs() - sinceMs);
                lag = lag.plus(new Lag(left, Duration.ofMillis(ageMs)));
            }
        }
        return lag;
    }
}
