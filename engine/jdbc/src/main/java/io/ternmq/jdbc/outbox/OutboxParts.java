package io.ternmq.jdbc.outbox;

import io.ternmq.jdbc.consume.JdbcConsumers;
import io.ternmq.jdbc.sql.BackgroundFailures;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.state.SharedState;
import io.ternmq.jdbc.topic.JdbcTopics;
import java.util.function.LongSupplier;

/**
 * What an outbox uses of its database queue.
 *
 * @param relaying the session of the relay
 * @param deleting the session that deletes relayed rows
 * @param querying the session for everything else, which so never delays the relay
 */
public record OutboxParts(
        Session relaying,
        Session deleting,
        Session querying,
        Dialect dialect,
        JdbcTopics topics,
        JdbcConsumers consumers,
        SharedState state,
        BackgroundFailures failures,
        LongSupplier nanoTime) {}
