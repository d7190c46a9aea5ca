package io.ternmq.jdbc.admin;

import io.ternmq.jdbc.topic.JdbcTopic;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntToLongFunction;

/** What the admin operations of one queue share. Thread-safe. */
record AdminContext(
        AdminParts parts,
        AdminSql sql,
        CatalogReader catalog,
        LogRows rows,
        GroupProgress progress,
        TrafficRates rates) {
    static AdminContext of(AdminParts parts, Duration timeout) {
        AdminSql sql = new AdminSql(parts.session(), parts.dialect(), timeout);
        CatalogReader catalog = new CatalogReader(sql, parts.dialect());
        LogRows rows = new LogRows(sql);
        return new AdminContext(
                parts,
                sql,
                catalog,
                rows,
                new GroupProgress(sql, parts, catalog, rows),
                new TrafficRates(rows, parts.clock()));
    }

    <T> T await(CompletableFuture<T> result) {
        return sql.await(result);
    }

    long nowMs() {
        return parts.clock().nowMs();
    }

    /** Deletes a topic's messages, and returns their number. */
    long purge(JdbcTopic topic) {
        return purge(topic, partition -> Long.MAX_VALUE);
    }

    /** Like {@link #purge(JdbcTopic)}, for the messages before an offset of each partition. */
    long purge(JdbcTopic topic, IntToLongFunction endByPartition) {
        return sql.call(connection -> {
            long count = parts.expiry().purge(connection, topic.id(), endByPartition);
            parts.topics().refresh(connection, topic.name());
            return count;
        });
    }

    /** Loads a topic into the engine's cache, which the engine needs before it can change the topic's partitions. */
    JdbcTopic load(String topic) {
        return await(parts.topics().find(topic)).orElseThrow(() -> Rejections.unknown("topic", topic));
    }
}
