package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.broker.catalog.Catalog;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.http.call.Call;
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
record CopiedChange(
        ClusterOperation change, BiFunction<Catalog, String, @Nullable Object> setting, String path, Merge view)
        implements ClusterOperation {
    private static final long ROUND_MS = 50;
    private static final int ROUNDS_MAX = 60;
    private static final String NAME = "name";

    static CopiedChange topic(ClusterOperation change, Merge view) {
        return new CopiedChange(
                change,
                (catalog, name) -> {
                    Topic topic = catalog.topic(name);
                    return topic == null ? null : topic.config();
                },
                "/topics/",
                view);
    }

    static CopiedChange group(ClusterOperation change, Merge view) {
        return new CopiedChange(change, Catalog::group, "/groups/", view);
    }

    @Override
    public CompletableFuture<ClusterResponse> answer(Shards cluster, ShardRequest request) {
        return change.answer(cluster, request).thenCompose(done -> awaitCopies(cluster, request, done, ROUNDS_MAX));
    }

    private CompletableFuture<ClusterResponse> awaitCopies(
            Shards cluster, ShardRequest request, ClusterResponse done, int rounds) {
        ObjectNode answer = done.json();
        String name = answer.path(NAME).asText();
        Object wanted = setting.apply(cluster.catalog(cluster.first()), name);
        List<ShardResponse> late = cluster.others().stream()
                .filter(shard -> !Objects.equals(wanted, setting.apply(cluster.catalog(shard), name)))
                .map(shard -> ShardResponse.silent(shard, "has not replicated the change yet"))
                .toList();
        if (late.isEmpty() && wanted != null) {
            return cluster.all(
                    request.look(Call.BASE + path + ShardRequest.escaped(name)),
                    responses -> ClusterResponse.of(done.status(), ShardResponses.merged(responses, view), responses));
        }
        if (late.isEmpty() || rounds == 0) {
            return CompletableFuture.completedFuture(ClusterResponse.of(done.status(), answer, late));
        }
        return CompletableFuture.runAsync(
                        () -> {}, CompletableFuture.delayedExecutor(ROUND_MS, TimeUnit.MILLISECONDS, cluster.aside()))
                .thenCompose(later -> awaitCopies(cluster, request, done, rounds - 1));
    }
}
