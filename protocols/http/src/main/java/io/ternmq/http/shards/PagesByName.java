package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.admin.Page;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Pages through items that exist under the same name in several shards. Sorting by name needs one page per shard.
 * Sorting by a metric needs all items, because the last in one shard may be the first in the cluster.
 *
 * @param merge merges items that have the same name
 * @param sortProperties maps each sort option to the property to sort by
 */
record PagesByName(Merge merge, Map<String, String> sortProperties) implements ClusterOperation {
    private static final String NAME = "name";
    private static final String ITEMS = "items";
    private static final String NEXT = "next";
    private static final String CURSOR = "cursor";
    private static final String LIMIT = "limit";

    /** Maximum number of items sorted per shard; more than a server can have. */
    private static final int ALL_MAX = 100_000;

    @Override
    public CompletableFuture<ClusterResponse> execute(Shards cluster, ShardRequest request) {
        String metric = sortProperties.get(Objects.requireNonNullElse(request.get("sort"), ""));
        return metric == null
                ? cluster.requestAll(request, responses -> byName(request, responses))
                : byMetric(cluster, request, metric);
    }

    private ClusterResponse byName(ShardRequest request, List<ShardResponse> responses) {
        boolean hasMore = ShardResponses.successful(responses).stream()
                .anyMatch(response -> response.json().has(NEXT));
        List<ObjectNode> all = merged(responses);
        all.sort(MergedList.by(NAME));
        int limit = request.limit(HttpCall.LIMIT_DEFAULT);
        List<ObjectNode> page = all.subList(0, Math.min(limit, all.size()));
        String next = (hasMore || all.size() > limit) && !page.isEmpty()
                ? page.get(page.size() - 1).path(NAME).asText()
                : "";
        return page(page, next, responses);
    }

    private CompletableFuture<ClusterResponse> byMetric(Shards cluster, ShardRequest request, String metric) {
        ShardRequest all = request.with("sort", "", CURSOR, "", LIMIT, Integer.toString(Page.LIMIT_MAX));
        List<CompletableFuture<List<ShardResponse>>> futures = cluster.shards().stream()
                .map(shard -> pages(cluster, shard, all, 1))
                .toList();
        return ShardResponses.whenAll(futures)
                .thenApplyAsync(
                        pages -> ranking(
                                request,
                                metric,
                                pages.stream().flatMap(List::stream).toList()),
                        cluster.executor());
    }

    /** Fetches all pages of a shard sequentially. */
    private static CompletableFuture<List<ShardResponse>> pages(
            Shards cluster, ShardAddress shard, ShardRequest page, int count) {
        return cluster.request(shard, page).thenCompose(response -> {
            String next = response.isSuccess() ? response.json().path(NEXT).asText() : "";
            return next.isEmpty() || count * Page.LIMIT_MAX >= ALL_MAX
                    ? CompletableFuture.completedFuture(List.of(response))
                    : pages(cluster, shard, page.with(CURSOR, next), count + 1)
                            .thenApply(more -> Stream.concat(Stream.of(response), more.stream())
                                    .toList());
        });
    }

    private ClusterResponse ranking(ShardRequest request, String metric, List<ShardResponse> responses) {
        Comparator<JsonNode> order = Comparator.<JsonNode>comparingDouble(
                        item -> -item.path(metric).doubleValue())
                .thenComparing(MergedList.by(NAME));
        String cursor = Objects.requireNonNullElse(request.get(CURSOR), "");
        int space = cursor.indexOf(' ');
        ObjectNode last = Json.mapper()
                .createObjectNode()
                .put(metric, space < 0 ? Double.POSITIVE_INFINITY : number(cursor.substring(0, space)))
                .put(NAME, cursor.substring(space + 1));
        List<ObjectNode> rest = merged(responses).stream()
                .filter(item -> order.compare(item, last) > 0)
                .sorted(order)
                .toList();
        List<ObjectNode> page = rest.subList(0, Math.min(request.limit(HttpCall.LIMIT_DEFAULT), rest.size()));
        ObjectNode end = page.size() < rest.size() ? page.get(page.size() - 1) : null;
        return page(
                page,
                end == null
                        ? ""
                        : end.path(metric).doubleValue() + " " + end.path(NAME).asText(),
                responses);
    }

    private static double number(String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            return Double.POSITIVE_INFINITY;
        }
    }

    private List<ObjectNode> merged(List<ShardResponse> responses) {
        Map<String, ObjectNode> byName = new LinkedHashMap<>();
        for (ShardResponse response : ShardResponses.successful(responses)) {
            merge.add(byName, response.json().path(ITEMS), NAME);
        }
        return new ArrayList<>(byName.values());
    }

    private static ClusterResponse page(List<ObjectNode> items, String next, List<ShardResponse> responses) {
        ObjectNode json = ClusterResponse.list(items);
        if (!next.isEmpty()) {
            json.put(NEXT, next);
        }
        return ClusterResponse.of(json, responses);
    }
}
