package io.ternmq.node.legacy;

import io.ternmq.broker.request.Client;
import io.ternmq.node.Caller;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.BatchLink;

/** An append that does not overtake its sender's previous one. */
public record AppendLinkedMessages(AppendMessages append, BatchLink link) implements ShardRequest<Long> {
    /** A leader of an earlier version cannot check links, so it gets only the batches that have no predecessor. */
    void call(ShardHandle shard, Caller caller, Callback<Long> callback) {
        var unused = shard.call(caller, this, Callback.<Long>of(callback::onSuccess, failure -> {
            if (failure.errorCode() == ErrorCode.OUTCOME_UNKNOWN) {
                callback.onUnknown(failure.detail());
            } else if (!failure.isUnknownRequest()) {
                callback.onRejected(failure);
            } else if (link.previousId() == BatchLink.NONE) {
                var unusedCall = shard.call(caller, append, callback);
            } else {
                callback.onRejected(RejectedException.busy());
            }
        }));
    }

    @Override
    public boolean isIdempotent() {
        return append.isIdempotent();
    }

    @Override
    public void execute(LocalShard shard, Client client, Callback<Long> callback) {
        append.execute(shard, client, link, callback);
    }
}
