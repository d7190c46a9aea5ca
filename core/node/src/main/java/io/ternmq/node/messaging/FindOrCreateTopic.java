package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;
import org.jspecify.annotations.Nullable;

/**
 * Asks the metadata shard for the topic that a send would go to, and auto-creates it as that send would.
 *
 * @param template null if the topic must exist
 * @param isTotal whether {@code partitions} counts the partitions of all shards together, not those of each
 */
record FindOrCreateTopic(String topic, @Nullable String template, int partitions, boolean isTotal)
        implements ShardRequest<TopicLayout> {

    @Override
    public void execute(LocalShard shard, Client client, Callback<TopicLayout> callback) {
        BrokerServices.of(shard)
                .produce
                .findOrCreateTopic(
                        client,
                        client.principal(),
                        topic,
                        template,
                        partitions,
                        isTotal,
                        callback.after(found ->
                                callback.onSuccess(TopicLayout.of(shard.broker().catalog(), found))));
    }

    @Override
    public boolean changesCatalog() {
        return template != null;
    }

    @Override
    public boolean isIdempotent() {
        return true;
    }
}
