package io.ternmq.jdbc.topic;

import io.ternmq.Partition;
import java.util.List;

/**
 * An immutable snapshot of a topic's metadata.
 *
 * @param id its database id; never reused
 * @param writable the number of leading partitions that accept sends
 * @param parts all partitions, in order
 */
public record JdbcTopic(int id, String name, int writable, List<JdbcPartition> parts) {

    public JdbcTopic {
        parts = List.copyOf(parts);
    }

    public List<Partition> partitions() {
        return parts.stream().map(JdbcPartition::partition).toList();
    }
}
