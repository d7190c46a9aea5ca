package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/**
 * Handles a request about one message by first querying all shards for it.
 *
 * @param partsAfterId the number of path segments after the message id; if positive, the request is then forwarded to
 *     the shard that has the message
 */
record MessageLookup(int partsAfterId) implements ClusterOperation {
    /**
     * An offset id starts with the storing node's address and ends with a log position, which is not unique across
     * shards.
     */
    private static final int POSITION_CHARS = 16;

    @Override
    public CompletableFuture<ClusterResponse> execute(Shards cluster, ShardRequest request) {
        ShardRequest lookup = partsAfterId == 0 ? request : request.newGet(request.parentPath(partsAfterId));
        return find(cluster, lookup)
                .thenCompose(found -> partsAfterId == 0 || !found.isSuccess()
                        ? CompletableFuture.completedFuture(found)
                        : cluster.request(found.from(), request))
                .thenApply(ClusterResponse::of);
    }

    /** Returns the response of the shard that has the message, or an error response if none has it. */
    static CompletableFuture<ShardResponse> find(Shards cluster, ShardRequest lookup) {
        String id = ShardRequest.lastSegment(lookup.path());
        return cluster.client()
                .request(cluster.shards(), lookup)
                .thenApplyAsync(responses -> choose(id, responses), cluster.executor());
    }

    private static ShardResponse choose(String id, List<ShardResponse> responses) {
        for (ShardResponse response : responses) {
            if (response.isSuccess() && matchesId(id, response.json())) {
                return response;
            }
        }
        if (responses.stream().anyMatch(ShardResponse::isUnavailable)) {
            throw ClusterResponse.unavailable(responses);
        }
        return responses.stream()
                .filter(response -> !response.isSuccess())
                .findFirst()
                .orElseGet(() -> responses.get(0));
    }

    private static boolean matchesId(String id, JsonNode json) {
        JsonNode message = json.has("message") ? json.get("message") : json;
        String offsetId = message.path("offsetId").asText().toUpperCase(Locale.ROOT);
        return message.path("id").asText().equals(id)
                || (id.length() == offsetId.length()
                        && id.toUpperCase(Locale.ROOT)
                                .startsWith(offsetId.substring(0, offsetId.length() - POSITION_CHARS)));
    }
}
