package io.ternmq.http.shards;

import java.util.concurrent.CompletableFuture;

/** The strategy for executing an operation across all shards. */
interface ClusterOperation {
    /**
     * Executes the client's request.
     *
     * @return a future that completes with the response or fails with a {@link io.ternmq.http.call.ProblemException}
     */
    CompletableFuture<ClusterResponse> execute(Shards cluster, ShardRequest request);
}
