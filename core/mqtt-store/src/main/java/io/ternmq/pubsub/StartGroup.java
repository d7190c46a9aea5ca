package io.ternmq.pubsub;

import io.ternmq.broker.request.Client;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;

/**
 * Creates a group in a shard. If the group has no offset in the topic yet, sets the offsets that
 * correspond to the given log position.
 */
record StartGroup(String group, String topic, long position) implements ShardRequest<Boolean> {
    @Override
    public void execute(LocalShard shard, Client client, Callback<Boolean> callback) {
        client.principal().requireOperator();
        QueueIndex queues = shard.broker().shard().queues();
        AtomicBatch batch = new AtomicBatch(shard.identity().storeHost());
        batch.startGroup(group, topic, (decision, queueNo) -> queues.endBefore(queueNo, position));
        StoreAtomicBatch.submit(shard, client, batch, callback.after(stored -> callback.onSuccess(true)));
    }

    @Override
    public boolean isIdempotent() {
        return true;
    }
}
