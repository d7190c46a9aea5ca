package io.ternmq.node.messaging;

import io.ternmq.broker.request.Callback;
import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.shard.command.RejectedException;

/** Ends a {@link PollingMember}'s membership before its timeout. */
record RemovePoller(String group, String clientId) implements ShardRequest<Boolean>, Callback<Boolean> {
    @Override
    public void execute(LocalShard shard, Client client, Callback<Boolean> callback) {
        client.principal().requireReceive(group);
        shard.broker().membership().pollers().remove(group, clientId);
        callback.onSuccess(true);
    }

    @Override
    public void onSuccess(Boolean removed) {}

    @Override
    public void onRejected(RejectedException rejection) {
        // The membership times out.
    }

    @Override
    public void onUnknown(String detail) {
        // The membership times out anyway.
    }
}
