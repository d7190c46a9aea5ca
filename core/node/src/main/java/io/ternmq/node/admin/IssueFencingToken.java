package io.ternmq.node.admin;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;

/** Fetches the token for a change from the leader's {@link ChangeOrder}. Only nodes send it. */
record IssueFencingToken() implements ShardRequest<Long> {
    @Override
    public void execute(LocalShard shard, Client client, Callback<Long> callback) {
        client.principal().requireAdmin();
        callback.onSuccess(shard.service(AdminDispatcher.Server.class).issueToken());
    }

    @Override
    public boolean isIdempotent() {
        return true;
    }
}
