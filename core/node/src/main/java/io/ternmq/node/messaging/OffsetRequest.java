package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;
import io.ternmq.shard.record.CommittedOffset;

/** The requests for a group's offset in one partition. The result is that offset. */
sealed interface OffsetRequest {
    /** Not idempotent: a repeat could overwrite a later commit that another node has forwarded. */
    record CommitGroupOffset(String group, String topic, int queueId, long offset)
            implements OffsetRequest, ShardRequest<Long> {
        @Override
        public void execute(LocalShard shard, Client client, Callback<Long> callback) {
            BrokerServices.of(shard)
                    .consume
                    .offsets()
                    .commit(
                            client,
                            new CommittedOffset(group, topic, queueId, offset),
                            callback.after(done -> callback.onSuccess(offset)));
        }
    }

    record FetchGroupOffset(String group, String topic, int queueId) implements OffsetRequest, ShardRequest<Long> {
        @Override
        public void execute(LocalShard shard, Client client, Callback<Long> callback) {
            BrokerServices.of(shard).consume.offsets().committed(client, group, topic, queueId, callback);
        }

        @Override
        public boolean isIdempotent() {
            return true;
        }
    }
}
