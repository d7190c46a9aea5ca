package io.ternmq.node.pubsub;

import io.ternmq.broker.request.Callback;
import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;

/**
 * Fences all writes of earlier epochs. The result is the shard's epoch afterwards, which is higher than the requested
 * one if that is stale.
 */
record OpenHome(long epoch) implements ShardRequest<Long> {
    @Override
    public void execute(LocalShard shard, Client client, Callback<Long> callback) {
        client.principal().requireOperator();
        shard.service(HomeShard.class).open(client, epoch, callback);
    }
}
