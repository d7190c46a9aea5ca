package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.request.Callback;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Topic;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A {@link KeyRouting} as one node sends it to another.
 *
 * @param list the {@linkplain PartitionMap#encode encoded} map; empty if the topic is in all shards.
 */
record TopicLayout(
        int writeQueues, boolean isUnified, boolean isCompacted, boolean spreadsCompactedKeys, List<Integer> list) {
    /** @param catalog the metadata shard's */
    static TopicLayout of(Catalog catalog, Topic topic) {
        PartitionMap map = catalog.storedPartitionMap(topic);
        return new TopicLayout(
                topic.config().writeQueues(),
                topic.partitioning().isUnified(),
                topic.isCompacted(),
                topic.partitioning().spreadsCompactedKeys(),
                map == null ? List.of() : IntStream.of(map.encode()).boxed().toList());
    }

    KeyRouting toRouting(int shardCount) {
        PartitionMap map = list.isEmpty()
                ? PartitionMap.uniform(shardCount, writeQueues)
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
