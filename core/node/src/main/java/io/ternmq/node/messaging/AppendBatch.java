package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.Caller;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRequest;
import io.ternmq.node.legacy.AppendMessages;
import io.ternmq.protocol.attribute.SendRules;
import io.ternmq.protocol.batch.BatchValidator;
import io.ternmq.protocol.batch.InvalidBatchException;
import io.ternmq.protocol.batch.ProducedBatch;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.Appended;
import io.ternmq.protocol.send.BatchLink;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.shard.catalog.Topic;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Carries a producer's batch to the shard's leader as it has arrived. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record AppendBatch(
        String topic, int queueId, byte[] batch, @Nullable BatchLink link) implements ShardRequest<Appended> {
    /** Copies the batch only if another node leads the shard. */
    static void call(ShardHandle shard, Caller caller, ProducedBatch request, long nowMs, Callback<Appended> callback) {
        LocalShard local = shard.local();
        try {
            Topic topic = shard.catalog().topic(request.topic());
            String problem = (topic == null ? SendRules.NONE : topic.sendRules()).sizeProblem(request.sentBytes());
            if (problem != null) {
                throw new RejectedException(ErrorCode.TOO_LARGE, problem);
            }
            if (local != null) {
                store(local, local.client(caller), request, callback);
                return;
            }
            caller.principal().requireSend(request.topic());
            // count the send here, because the node that stores it cannot apply this connection's rate limit
            caller.onSent(request.count(), request.sentBytes(), nowMs);
            // This node's catalog may lag, and the older request would drop the transaction.
            if (shard.catalog().featureLevel().has(Feature.STORED_BATCHES) || request.isTransactional()) {
                var append = new AppendBatch(request.topic(), request.queueId(), request.copyOfBytes(), request.link());
                var unused = shard.call(caller, append, callback);
            } else {
                AppendMessages.call(shard, caller, request, callback);
            }
        } catch (RejectedException rejection) {
            callback.onRejected(rejection);
        } catch (MalformedMessageException e) {
            callback.onRejected(new RejectedException(ErrorCode.BAD_MESSAGE, String.valueOf(e.getMessage())));
        }
    }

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
                    queueId,
                    ByteBuffer.wrap(batch),
                    BatchValidator.ofThread(),
                    shard.node().timeMs());
        } catch (InvalidBatchException invalid) {
            callback.onRejected(new RejectedException(ErrorCode.BAD_MESSAGE, String.valueOf(invalid.getMessage())));
            return;
        }
        if (link != null) {
            produced.setLink(link);
        }
        store(shard, client, produced, callback);
    }

    public static void store(LocalShard shard, Client client, ProduceRequest request, Callback<Appended> callback) {
        ProduceCallback appended =
                ProduceCallback.mapping(callback, stored -> new Appended(stored.baseOffset(), stored.appendTimeMs()));
        BrokerServices.of(shard).produce.send(client, request, appended);
    }
}
