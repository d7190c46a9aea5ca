package io.ternmq.jdbc;

import io.ternmq.Lag;
import io.ternmq.Partition;
import io.ternmq.jdbc.consume.Consuming;
import io.ternmq.jdbc.consume.GroupPosition;
import io.ternmq.jdbc.read.LogReader;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.Part;
import io.ternmq.jdbc.topic.Topic;
import io.ternmq.jdbc.topic.Topics;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Computes consumer group lag. Thread-safe. */
final class GroupLag {

    private final Session session;
    private final Topics topics;
    private final LogReader log;
    private final Consuming consuming;
    private final DatabaseClock clock;

    GroupLag(Session session, Topics topics, LogReader log, Consuming consuming, DatabaseClock clock) {
        this.session = session;
        this.topics = topics;
        this.log = log;
        this.consuming = consuming;
        this.clock = clock;
    }

    CompletableFuture<Lag> of(String group, String topicName) {
        return topics.find(topicName)
                .thenCombine(topics.findGroup(group), (topic, found) -> found.flatMap(any -> topic))
                .thenCompose(topic -> topic.isEmpty()
                        ? CompletableFuture.completedFuture(Lag.NONE)
                        : consuming
                                .positions(group)
                                .thenCompose(done -> session.ask(
                                        "computing the lag of '" + group + "'",
                                        connection -> behind(connection, topic.get(), done))));
    }

    /** @param done the group's position in each partition that it has consumed */
    private Lag behind(Connection connection, Topic topic, Map<Partition, GroupPosition> done) throws SQLException {
        Lag lag = Lag.NONE;
        for (Part part : topic.parts()) {
            GroupPosition position = done.getOrDefault(part.partition(), GroupPosition.START);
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
