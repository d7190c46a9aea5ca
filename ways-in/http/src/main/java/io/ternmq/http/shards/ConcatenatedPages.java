package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.http.call.Call;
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
    private static final Pattern PLACE = Pattern.compile("(\\d{1,3})~(.*)");

    @Override
    public CompletableFuture<ClusterResponse> answer(Shards cluster, ShardRequest request) {
        String cursor = Objects.requireNonNullElse(request.get(CURSOR), "0~");
        Matcher place = PLACE.matcher(cursor);
        if (!place.matches()
                || Integer.parseInt(place.group(1)) >= cluster.shards().size()) {
            throw new ProblemException(Problem.wrongValue(CURSOR, cursor, "the next value of the previous page"));
        }
        Page page = new Page(cluster, request, request.limit(Call.LIMIT_DEFAULT), new ArrayList<>(), new ArrayList<>());
        return page.from(Integer.parseInt(place.group(1)), place.group(2));
    }

    private record Page(
            Shards cluster, ShardRequest request, int limit, List<JsonNode> items, List<ShardResponse> responses) {

        CompletableFuture<ClusterResponse> from(int number, String cursor) {
            if (number == cluster.shards().size()) {
                return CompletableFuture.completedFuture(answer(""));
            }
            if (items.size() == limit) {
                return CompletableFuture.completedFuture(answer(number + "~" + cursor));
            }
            ShardRequest part = request.with(CURSOR, cursor, LIMIT, Integer.toString(limit - items.size()));
            return cluster.one(cluster.shards().get(number), part).thenCompose(response -> {
                responses.add(response);
                ObjectNode answer =
                        response.isDone() ? response.json() : Json.mapper().createObjectNode();
                answer.path("items")
                        .forEach(item -> items.add(((ObjectNode) item)
                                .put(ShardRequest.BROKER, response.from().broker())));
                return answer.has(NEXT) ? from(number, answer.get(NEXT).asText()) : from(number + 1, "");
            });
        }

        private ClusterResponse answer(String next) {
            ShardResponses.check(responses);
            ObjectNode page = ClusterResponse.list(items);
            if (!next.isEmpty()) {
                page.put(NEXT, next);
            }
            return ClusterResponse.of(page, responses);
        }
    }
}
