package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Pages through shard-local items, one shard after the other. */
final class ConcatenatedPages implements ClusterOperation {
    private static final String CURSOR = "cursor";
    private static final String LIMIT = "limit";
    private static final String NEXT = "next";
    /** The cursor format: a shard number and that shard's cursor. */
    private static final Pattern CURSOR_FORMAT = Pattern.compile("(\\d{1,3})~(.*)");

    @Override
    public CompletableFuture<ClusterResponse> execute(Shards cluster, ShardRequest request) {
        String cursor = Objects.requireNonNullElse(request.get(CURSOR), "0~");
        Matcher position = CURSOR_FORMAT.matcher(cursor);
        if (!position.matches()
                || Integer.parseInt(position.group(1)) >= cluster.shards().size()) {
            throw new ProblemException(Problem.invalidValue(CURSOR, cursor, "the next value of the previous page"));
        }
        Page page =
                new Page(cluster, request, request.limit(HttpCall.LIMIT_DEFAULT), new ArrayList<>(), new ArrayList<>());
        return page.from(Integer.parseInt(position.group(1)), position.group(2));
    }

    private record Page(
            Shards cluster, ShardRequest request, int limit, List<JsonNode> items, List<ShardResponse> responses) {

        CompletableFuture<ClusterResponse> from(int number, String cursor) {
            if (number == cluster.shards().size()) {
                return CompletableFuture.completedFuture(toResponse(""));
            }
            if (items.size() == limit) {
                return CompletableFuture.completedFuture(toResponse(number + "~" + cursor));
            }
            ShardRequest part = request.with(CURSOR, cursor, LIMIT, Integer.toString(limit - items.size()));
            return cluster.request(cluster.shards().get(number), part).thenCompose(response -> {
                responses.add(response);
                ObjectNode json =
                        response.isSuccess() ? response.json() : Json.mapper().createObjectNode();
                json.path("items")
                        .forEach(item -> items.add(((ObjectNode) item)
                                .put(ShardRequest.BROKER, response.from().broker())));
                return json.has(NEXT) ? from(number, json.get(NEXT).asText()) : from(number + 1, "");
            });
        }

        private ClusterResponse toResponse(String next) {
            ShardResponses.check(responses);
            ObjectNode page = ClusterResponse.list(items);
            if (!next.isEmpty()) {
                page.put(NEXT, next);
            }
            return ClusterResponse.of(page, responses);
        }
    }
}
