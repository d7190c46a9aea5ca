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
record ChangeInAll(Merge merge) implements ClusterOperation {
    private static final int NO_CONTENT = 204;

    @Override
    public CompletableFuture<ClusterResponse> answer(Shards cluster, ShardRequest request) {
        return cluster.client()
                .ask(cluster.others(), request)
                .thenCompose(others -> others.stream().allMatch(ChangeInAll::isDone)
                        ? cluster.one(cluster.first(), request).thenApply(first -> with(first, others))
                        : CompletableFuture.completedFuture(others))
                .thenApplyAsync(this::answer, cluster.aside());
    }

    /** A 404 counts as success, since the shard has nothing to change. */
    private static boolean isDone(ShardResponse response) {
        return response.isDone() || response.isUnknown();
    }

    private static List<ShardResponse> with(ShardResponse first, List<ShardResponse> others) {
        List<ShardResponse> all = new ArrayList<>(List.of(first));
        all.addAll(others);
        return all;
    }

    private ClusterResponse answer(List<ShardResponse> responses) {
        List<ShardResponse> done =
                responses.stream().filter(ShardResponse::isDone).toList();
        for (ShardResponse response : responses) {
            if (!isDone(response)) {
                throw partly(response, done);
            }
        }
        ShardResponses.check(responses);
        int status = done.get(0).status();
        if (status == NO_CONTENT) {
            return new ClusterResponse(status, "", Buffer.buffer());
        }
        ObjectNode merged = ShardResponses.merged(responses, merge);
        return ClusterResponse.of(status, merged, List.of());
    }

    private static ProblemException partly(ShardResponse refused, List<ShardResponse> done) {
        if (done.isEmpty()) {
            return refused.isSilent() ? ClusterResponse.unavailable(List.of(refused)) : refused.problem();
        }
        String why = refused.isSilent()
                ? refused.body().toString()
                : refused.problem().problem().detail();
        return new ProblemException(Problem.of(
                refused.isSilent() ? 503 : refused.status(),
                "partly-done",
                "Only part of the cluster applied the change; retry the request",
                refused.from().broker() + ": " + why + " (applied by "
                        + done.stream()
                                .map(response -> response.from().broker())
                                .collect(Collectors.joining(", ")) + ")"));
    }
}
