package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.request.Callback;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Partitioner;
import io.ternmq.shard.catalog.Topic;
import org.jspecify.annotations.Nullable;

/**
 * The topic properties that determine the shard of a message with an ordering key or id.
 *
 * @param partitions null if none is stored or an older node responds; the topic is then on all shards
 */
record TopicLayout(
        int writeQueues,
        boolean isUnified,
        boolean isCompacted,
        boolean spreadsCompactedKeys,
        @Nullable PartitionMap partitions) {
    /** @param catalog the metadata shard's */
    static TopicLayout of(Catalog catalog, Topic topic) {
        return new TopicLayout(
                topic.config().writeQueues(),
                Partitioner.isUnified(catalog, topic),
                topic.isCompacted(),
                topic.isCompacted() && Partitioner.spreadsCompactedKeys(catalog, topic),
                catalog.storedPartitionMap(topic));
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
