package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * A change that every shard applies itself. The metadata shard goes last, because the others replicate topics and
 * groups from it. A partial failure yields a problem that names the shards that succeeded.
 *
 * @param merge merges the responses
 */
record BroadcastChange(Merge merge) implements ClusterOperation {
    private static final int NO_CONTENT = 204;

    @Override
    public CompletableFuture<ClusterResponse> execute(Shards cluster, ShardRequest request) {
        return cluster.client()
                .request(cluster.others(), request)
                .thenCompose(others -> others.stream().allMatch(BroadcastChange::isApplied)
                        ? cluster.request(cluster.metadataShard(), request).thenApply(first -> with(first, others))
                        : CompletableFuture.completedFuture(others))
                .thenApplyAsync(this::answer, cluster.executor());
    }

    /** A 404 counts as success, since the shard has nothing to change. */
    private static boolean isApplied(ShardResponse response) {
        return response.isSuccess() || response.isNotFound();
    }

    private static List<ShardResponse> with(ShardResponse first, List<ShardResponse> others) {
        List<ShardResponse> all = new ArrayList<>(List.of(first));
        all.addAll(others);
        return all;
    }

    private ClusterResponse answer(List<ShardResponse> responses) {
        List<ShardResponse> succeeded =
                responses.stream().filter(ShardResponse::isSuccess).toList();
        for (ShardResponse response : responses) {
            if (!isApplied(response)) {
                throw partialFailure(response, succeeded);
            }
        }
        ShardResponses.check(responses);
        int status = succeeded.get(0).status();
        if (status == NO_CONTENT) {
            return new ClusterResponse(status, "", Buffer.buffer());
        }
        ObjectNode merged = ShardResponses.merged(responses, merge);
        return ClusterResponse.of(status, merged, List.of());
    }

    private static ProblemException partialFailure(ShardResponse failed, List<ShardResponse> succeeded) {
        if (succeeded.isEmpty()) {
            return failed.isUnavailable() ? ClusterResponse.unavailable(List.of(failed)) : failed.problem();
        }
        String reason = failed.isUnavailable()
                ? failed.body().toString()
                : failed.problem().problem().detail();
        return new ProblemException(Problem.of(
                failed.isUnavailable() ? 503 : failed.status(),
                "partly-done",
                "Only part of the cluster applied the change; retry the request",
                failed.from().broker() + ": " + reason + " (applied by "
                        + succeeded.stream()
                                .map(response -> response.from().broker())
                                .collect(Collectors.joining(", ")) + ")"));
    }
}
