package io.ternmq.node.messaging;

import io.ternmq.broker.forward.Forwarder;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;
import io.ternmq.shard.copy.ForwardQueues;
import io.ternmq.shard.copy.ForwardedBatch;
import java.util.concurrent.CompletableFuture;

/** Connects a shard's {@link Forwarder} to the leaders of the other shards. Thread-safe. */
public record ForwardTransport(Node node) implements Forwarder.Transport {
    @Override
    public CompletableFuture<ForwardedBatch.ForwardResult> send(int destination, ForwardedBatch batch) {
        return node.callAsync(node.router().shard(destination), node.internalCaller(), new StoreForwarded(batch));
    }

    @Override
    public CompletableFuture<ForwardQueues.StoredAt> await(ForwardQueues.StoredAt waiting) {
        return node.callAsync(
                node.router().shard(waiting.shard()),
                node.internalCaller(),
                new AwaitForwarded(waiting.queueId(), waiting.offset()));
    }

    record StoreForwarded(ForwardedBatch batch) implements ShardRequest<ForwardedBatch.ForwardResult> {
        @Override
        public void execute(LocalShard shard, Client client, Callback<ForwardedBatch.ForwardResult> callback) {
            client.principal().requireOperator();
            client.submit(batch.command(new LoopCallback<>(client, callback)), callback);
        }

        @Override
        public boolean isIdempotent() {
            return true;
        }
    }

    record AwaitForwarded(int destination, long offset) implements ShardRequest<ForwardQueues.StoredAt> {
        @Override
        public void execute(LocalShard shard, Client client, Callback<ForwardQueues.StoredAt> callback) {
            client.principal().requireOperator();
            shard.broker().arrivals().await(client, destination, offset, callback);
        }

        @Override
        public boolean isIdempotent() {
            return true;
        }
    }
}
