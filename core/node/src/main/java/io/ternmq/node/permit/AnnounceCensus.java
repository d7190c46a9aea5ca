package io.ternmq.node.permit;

import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;

/**
 * Makes a shard report to a ledger from now on. It is not idempotent, because only one leader of a shard may know an id.
 * The result is false if the group has no limits in that shard yet.
 */
record AnnounceCensus(String group, long censusId) implements ShardRequest<Boolean> {

    @Override
    public void execute(LocalShard shard, Client client, Callback<Boolean> callback) {
        client.principal().requireOperator();
        client.submit(
                shard.broker().shard().leases().joinCensus(group, censusId, new LoopCallback<>(client, callback)),
                callback);
    }
}
