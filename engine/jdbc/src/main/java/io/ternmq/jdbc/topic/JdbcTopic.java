package io.ternmq.jdbc.topic;

import io.ternmq.Partition;
import io.ternmq.jdbc.sql.SentId;
import io.ternmq.protocol.attribute.Deduplication;
import io.ternmq.protocol.attribute.Priority;
import java.util.List;
import java.util.Map;

/**
 * An immutable snapshot of a topic's metadata.
 *
 * @param id its database id; never reused
 * @param writable the number of leading partitions that accept sends
 * @param parts all partitions, in order
 */
public record JdbcTopic(int id, String name, int writable, List<JdbcPartition> parts, Map<String, String> attributes) {

    public JdbcTopic {
        parts = List.copyOf(parts);
        attributes = Map.copyOf(attributes);
    }

    public List<Partition> partitions() {
        return parts.stream().map(JdbcPartition::partition).toList();
    }

    /** Returns whether each partition is one priority. */
    public boolean isPrioritized() {
        return Priority.isDeclared(attributes);
    }

    /** Returns the partition of a prioritized topic for a message's priority property. */
    public JdbcPartition ofPriority(String priority) {
        return parts.get(Priority.queueId(priority, Math.min(writable, parts.size())));
    }

    /** Returns the deduplication window in milliseconds, or 0 if there is none. */
    public long deduplicationMs() {
        return Deduplication.windowMs(attributes);
    }

    /** @param idColumn see {@link io.ternmq.jdbc.sql.NewMessage#idColumn} */
    public SentId sentId(String idColumn) {
        return SentId.of(id, idColumn, deduplicationMs());
    }
}
