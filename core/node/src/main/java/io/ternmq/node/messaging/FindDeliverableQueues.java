package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;
import java.util.List;

/** Asks a shard for the queues that have a message for the group now, without leasing it. */
record FindDeliverableQueues(LeaseQuery query) implements ShardRequest<FindDeliverableQueues.Found> {

    record Found(List<Integer> queueIds) {}

    @Override
    public void execute(LocalShard shard, Client client, Callback<Found> callback) {
        BrokerServices.of(shard)
                .findDeliverableQueues(
                        client,
                        query.admit(shard, client, 0),
                        callback.after(queueIds -> callback.onSuccess(new Found(queueIds))));
    }

    @Override
    public boolean isIdempotent() {
        return true;
    }
}
