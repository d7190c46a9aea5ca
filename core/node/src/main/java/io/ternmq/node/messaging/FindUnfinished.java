package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.partition.Fences;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.partition.Unfinished;
import io.ternmq.protocol.request.Callback;
import io.ternmq.shard.lease.PeerProgress;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Asks a shard what a group has left before the {@linkplain Fences fences} of the given epochs. */
public record FindUnfinished(String group, String topic, List<Integer> epochs)
        implements ShardRequest<List<Unfinished>> {

    /** Returns a lookup that queries the topic's shards except the given one. */
    public static PeerProgress peersOf(Node node, int number) {
        return (group, topic, epochs) -> {
            var request = new FindUnfinished(group, topic, epochs);
            PartitionMap map = node.router()
                    .metadata()
                    .catalog()
                    .partitionMap(
                            topic,
                            node.router().count(),
                            node.router().shard(number).catalog());
            List<CompletableFuture<List<Unfinished>>> calls = node.router().shards().stream()
                    .filter(shard -> shard.number() != number && map.hasShard(shard.number()))
                    .map(shard -> node.callAsync(shard, node.internalCaller(), request))
                    .toList();
            CompletableFuture<List<Unfinished>> sum = CompletableFuture.allOf(
                            calls.toArray(CompletableFuture<?>[]::new))
                    .thenApply(done -> calls.stream()
                            .map(CompletableFuture::join)
                            .reduce(Collections.nCopies(epochs.size(), Unfinished.NONE), Unfinished::plus));
            var _ = sum.whenComplete((result, failure) -> calls.forEach(call -> call.cancel(false)));
            return sum;
        };
    }

    @Override
    public void execute(LocalShard shard, Client client, Callback<List<Unfinished>> callback) {
        client.principal().requireOperator();
        BrokerServices.of(shard).consume.findUnfinished(client, group, topic, epochs, callback);
    }

    @Override
    public boolean isIdempotent() {
        return true;
    }
}
