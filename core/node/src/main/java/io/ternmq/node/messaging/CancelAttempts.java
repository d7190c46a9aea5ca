package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.timer.SendAttempt;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Cancels the copies that a cancelled send has left in a shard. The result is false if one was delivered. */
record CancelAttempts(SendAttempt last) implements ShardRequest<Boolean> {

    /** Runs the request in the topic's other shards. */
    static void inOtherShards(LocalShard own, Client client, SendAttempt last, Callback<Boolean> callback) {
        Node node = own.node();
        List<CompletableFuture<Boolean>> results = node.router().shards().stream()
                .filter(other -> other.number() != own.number()
                        && node.router().partitionMap(last.topic()).hasShard(other.number()))
                .map(other -> ask(node, other, new CancelAttempts(last)))
                .toList();
        var _ = CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .whenComplete((all, failure) -> client.replies().run(() -> {
                    if (failure == null) {
                        callback.onSuccess(results.stream().allMatch(CompletableFuture::join));
                    } else {
                        callback.onUnknown(String.valueOf(Objects.requireNonNullElse(failure.getCause(), failure)
                                .getMessage()));
                    }
                }));
    }

    /** A leader of version 0.5 has not indexed its attempts, and so cannot find them. */
    private static CompletableFuture<Boolean> ask(Node node, ShardHandle other, CancelAttempts request) {
        return node.callAsync(other, node.internalCaller(), request)
                .exceptionallyCompose(failure ->
                        (failure.getCause() instanceof RejectedException rejection && rejection.isUnknownRequest())
                                ? CompletableFuture.completedFuture(true)
                                : CompletableFuture.failedFuture(failure));
    }

    @Override
    public void execute(LocalShard shard, Client client, Callback<Boolean> callback) {
        BrokerServices.of(shard).recalls.cancelAttempts(client, last, callback);
    }

    @Override
    public boolean isIdempotent() {
        return true;
    }
}
