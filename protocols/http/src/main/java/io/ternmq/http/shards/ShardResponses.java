package io.ternmq.http.shards;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Combines the responses of several shards to the same request. */
final class ShardResponses {
    private ShardResponses() {}

    /** Completes with all results, in order. */
    static <T> CompletableFuture<List<T>> whenAll(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(new CompletableFuture<?>[0]))
                .thenApply(all -> futures.stream().map(CompletableFuture::join).toList());
    }

    /** Throws the first error. A 404 or an unreachable shard is an error only if no shard succeeded. */
    static void check(List<ShardResponse> responses) {
        for (ShardResponse response : responses) {
            if (!response.isSuccess() && !response.isUnavailable() && !response.isNotFound()) {
                throw response.problem();
            }
        }
        if (responses.stream().anyMatch(ShardResponse::isSuccess)) {
            return;
        }
        if (responses.stream().anyMatch(ShardResponse::isUnavailable)) {
            throw ClusterResponse.unavailable(responses);
        }
        throw responses.get(0).problem();
    }

    /** Returns the successful responses, at least one; throws like {@link #check}. */
    static List<ShardResponse> successful(List<ShardResponse> responses) {
        check(responses);
        return responses.stream().filter(ShardResponse::isSuccess).toList();
    }
}
