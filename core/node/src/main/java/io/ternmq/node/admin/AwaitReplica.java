package io.ternmq.node.admin;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;

/** A read barrier: it completes once the calling node's view of the shard has what the leader has committed so far. */
record AwaitReplica() implements ShardRequest<Boolean> {

    @Override
    public void execute(LocalShard shard, Client client, Callback<Boolean> callback) {
        callback.onSuccess(true);
    }

    @Override
    public boolean isIdempotent() {
        return true;
    }

    @Override
    public boolean changesCatalog() {
        return true;
    }
}
