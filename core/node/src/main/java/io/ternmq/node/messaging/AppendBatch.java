package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.batch.BatchValidator;
import io.ternmq.protocol.batch.InvalidBatchException;
import io.ternmq.protocol.batch.ProducedBatch;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.Appended;
import io.ternmq.protocol.send.BatchLink;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.protocol.send.SendTarget;
import io.ternmq.protocol.send.StoreOptions;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Carries a producer's batch to the shard's leader as it has arrived. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record AppendBatch(
        String topic, int queueId, byte[] batch, @Nullable BatchLink link) implements ShardRequest<Appended> {

    @Override
    public boolean isIdempotent() {
        return ProducedBatch.sequenceOf(ByteBuffer.wrap(batch)) != null;
    }

    @Override
    public void execute(LocalShard shard, Client client, Callback<Appended> callback) {
        ProducedBatch produced;
        try {
            produced = new ProducedBatch(
                    topic,
                    ByteBuffer.wrap(batch),
                    BatchValidator.ofThread(),
                    shard.node().timeMs(),
                    shard.broker().shard().limits().bodyBytesMax());
        } catch (InvalidBatchException invalid) {
            callback.onRejected(new RejectedException(ErrorCode.BAD_MESSAGE, String.valueOf(invalid.getMessage())));
            return;
        }
        store(shard, client, new SendTarget.Append(topic, queueId, link), produced, callback);
    }

    static void store(
            LocalShard shard,
            Client client,
            SendTarget.Append target,
            ProducedBatch batch,
            Callback<Appended> callback) {
        ProduceCallback appended =
                ProduceCallback.mapping(callback, stored -> new Appended(stored.baseOffset(), stored.appendTimeMs()));
        BrokerServices.of(shard)
                .produce
                .send(client, new ProduceRequest(batch, target, StoreOptions.STANDARD), appended);
    }
}
