package io.ternmq.node.permit;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.permit.PermitGrant;
import io.ternmq.protocol.permit.PermitReport;
import io.ternmq.protocol.request.Callback;

/**
 * Carries a shard's report to the metadata shard.
 *
 * @param shardCount as the sender's node knows it. The ledger's node may learn of an added shard later
 */
record ExchangePermits(String group, int holder, int shardCount, long censusId, PermitReport report)
        implements ShardRequest<PermitGrant> {

    @Override
    public void execute(LocalShard shard, Client client, Callback<PermitGrant> callback) {
        client.principal().requireOperator();
        callback.onSuccess(GroupLedgers.OF_LEADER.of(shard).exchange(this));
    }
}
