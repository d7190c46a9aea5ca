package io.ternmq.pubsub;

import io.ternmq.broker.request.Client;
import io.ternmq.node.ServiceRequest;
import io.ternmq.protocol.request.Callback;

/**
 * Opens a new epoch in a shard, so that the shard rejects all writes of older epochs. The result is the shard's epoch
 * afterwards. A result higher than the requested epoch means that the request was stale.
 */
record OpenHome(long epoch) implements ServiceRequest<Long, HomeShard> {
    @Override
    public void executeOn(HomeShard home, Client client, Callback<Long> callback) {
        client.principal().requireOperator();
        home.open(client, epoch, callback);
    }
}
