package io.ternmq.pubsub;

import io.ternmq.broker.request.Client;
import io.ternmq.node.ServiceRequest;
import io.ternmq.protocol.request.Callback;

/**
 * A request to apply an MQTT change in its home shard.
 *
 * @param sequence the number of this write within its epoch, starting at 0
 */
record WriteHome(long epoch, long sequence, HomeChange change)
        implements ServiceRequest<HomeChange.HomeResult, HomeShard> {
    @Override
    public void executeOn(HomeShard home, Client client, Callback<HomeChange.HomeResult> callback) {
        client.principal().requireOperator();

        if (home.admits(this)) {
            home.apply(client, epoch, change, callback);
        } else {
            callback.onSuccess(HomeChange.HomeResult.FENCED);
        }
    }
}
