package io.ternmq.http.shards;

import java.util.concurrent.CompletableFuture;

/** Merges one object of which each shard has a part. */
record MergedObject(Merge merge) implements ClusterOperation {
    @Override
    public CompletableFuture<ClusterResponse> execute(Shards cluster, ShardRequest request) {
        return cluster.requestAll(
                request, responses -> ClusterResponse.of(ShardResponses.merged(responses, merge), responses));
    }
}
