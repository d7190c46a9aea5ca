package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.http.call.HttpCall;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Topic;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A change to metadata that the other shards replicate from the metadata shard. Responds with the merged view once all
 * have it, or after a timeout with the names of the lagging shards, which catch up later.
 *
 * @param change applies the change
 * @param setting looks up by name the value that must match in all shards; null if it does not exist
 * @param path the API path prefix of the changed resource
 * @param view merges the shards' views of the resource
 */
record ReplicatedChange(
        ClusterOperation change, BiFunction<Catalog, String, @Nullable Object> setting, String path, Merge view)
        implements ClusterOperation {
    private static final long ROUND_MS = 50;
    private static final int ROUNDS_MAX = 60;
    private static final String NAME = "name";

    static ReplicatedChange topic(ClusterOperation change, Merge view) {
        return new ReplicatedChange(
                change,
                (catalog, name) -> {
                    Topic topic = catalog.topic(name);
                    return topic == null ? null : topic.config();
                },
                "/topics/",
                view);
    }

    static ReplicatedChange group(ClusterOperation change, Merge view) {
        return new ReplicatedChange(change, Catalog::group, "/groups/", view);
    }

    @Override
    public CompletableFuture<ClusterResponse> execute(Shards cluster, ShardRequest request) {
        return change.execute(cluster, request)
                .thenCompose(result -> awaitReplication(cluster, request, result, ROUNDS_MAX));
    }

    private CompletableFuture<ClusterResponse> awaitReplication(
            Shards cluster, ShardRequest request, ClusterResponse result, int rounds) {
        ObjectNode json = result.json();
        String name = json.path(NAME).asText();
        Object expected = setting.apply(cluster.catalog(cluster.metadataShard()), name);
        List<ShardResponse> lagging = cluster.others().stream()
                .filter(shard -> !Objects.equals(expected, setting.apply(cluster.catalog(shard), name)))
                .map(shard -> ShardResponse.noResponse(shard, "has not replicated the change yet"))
                .toList();
        if (lagging.isEmpty() && expected != null) {
            return cluster.requestAll(
                    request.newGet(HttpCall.BASE + path + ShardRequest.escaped(name)),
                    responses ->
                            ClusterResponse.of(result.status(), ShardResponses.merged(responses, view), responses));
        }
        if (lagging.isEmpty() || rounds == 0) {
            return CompletableFuture.completedFuture(ClusterResponse.of(result.status(), json, lagging));
        }
        return CompletableFuture.runAsync(
                        () -> {},
                        CompletableFuture.delayedExecutor(ROUND_MS, TimeUnit.MILLISECONDS, cluster.executor()))
                .thenCompose(later -> awaitReplication(cluster, request, result, rounds - 1));
    }
}
