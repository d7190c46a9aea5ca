package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.legacy.PartitionFormula;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.request.Callback;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Topic;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link KeyRouting} as one node sends it to another.
 *
 * @param partitions for nodes of version 0.1; null if there is no formula
 * @param list the {@linkplain PartitionMap#encode encoded} map. Without either, the topic is in all shards.
 */
record TopicLayout(
        int writeQueues,
        boolean isUnified,
        boolean isCompacted,
        boolean spreadsCompactedKeys,
        @Nullable PartitionFormula partitions,
        List<Integer> list) {
    /** @param catalog the metadata shard's */
    static TopicLayout of(Catalog catalog, Topic topic) {
        PartitionMap map = catalog.storedPartitionMap(topic);
        return new TopicLayout(
                topic.config().writeQueues(),
                topic.partitioning().isUnified(),
                topic.isCompacted(),
                topic.partitioning().spreadsCompactedKeys(),
                map == null ? null : PartitionFormula.of(map),
                map == null ? List.of() : IntStream.of(map.encode()).boxed().toList());
    }

    KeyRouting toRouting(int shardCount) {
        PartitionMap map = list.isEmpty()
                ? Objects.requireNonNullElse(partitions, PartitionFormula.over(shardCount))
                        .toMap(writeQueues)
                : PartitionMap.decode(list.stream().mapToInt(Integer::intValue).toArray());
        return new KeyRouting(writeQueues, isUnified, isCompacted, spreadsCompactedKeys, map);
    }

    /** The form of {@link FindOrCreateTopic} that the leaders of released versions know too. */
    record FindTopicLayout(String topic, boolean mayCreate) implements ShardRequest<TopicLayout> {

        @Override
        public void execute(LocalShard shard, Client client, Callback<TopicLayout> callback) {
            new FindOrCreateTopic(topic, mayCreate ? Names.TEMPLATE_TOPIC : null, Profile.NEW_TOPIC_PARTITIONS, false)
                    .execute(shard, client, callback);
        }

        @Override
        public boolean changesCatalog() {
            return mayCreate;
        }

        @Override
        public boolean isIdempotent() {
            return true;
        }
    }
}
