package io.ternmq.node.messaging;

import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.shard.catalog.Topic;

/** The topic properties that determine the shard of a message with a key or an id. */
record KeyRouting(
        int writeQueues, boolean isUnified, boolean isCompacted, boolean spreadsCompactedKeys, PartitionMap map) {
    static KeyRouting of(Topic topic, PartitionMap map) {
        return new KeyRouting(
                topic.config().writeQueues(),
                topic.partitioning().isUnified(),
                topic.isCompacted(),
                topic.partitioning().spreadsCompactedKeys(),
                map);
    }
}
