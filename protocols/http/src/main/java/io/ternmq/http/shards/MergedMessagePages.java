package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.http.api.MessageResource;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Pages through the messages of all shards in store-time order. Each shard returns a full page, and the pages are
 * merge-sorted; the cursor holds a position per shard.
 */
final class MergedMessagePages implements ClusterOperation {
    private static final String NEXT = "next";
    private static final String CURSOR = "cursor";
    private static final String SEPARATOR = "~";

    @Override
    public CompletableFuture<ClusterResponse> execute(Shards cluster, ShardRequest request) {
        if (request.get("offset") != null) {
            throw new ProblemException(Problem.invalidValue(
                    ShardRequest.BROKER,
                    "missing",
                    "one of " + cluster.brokers() + ", since each has a partition of that number"));
        }
        boolean isNewestFirst =
                "newest".equals(request.get("order")) || (request.get("order") == null && request.get("from") == null);
        String cursor = Objects.requireNonNullElse(request.get(CURSOR), "");
        List<String> cursors = cursor.isEmpty()
                ? cluster.shards().stream().map(shard -> "").toList()
                : Arrays.asList(cursor.split(SEPARATOR, -1));
        if (cursors.size() != cluster.shards().size()) {
            throw new ProblemException(Problem.invalidValue(CURSOR, cursor, "the next value of the previous page"));
        }
        List<CompletableFuture<ShardPage>> pages = new ArrayList<>();
        for (int i = 0; i < cursors.size(); i++) {
            ShardAddress shard = cluster.shards().get(i);
            String shardCursor = cursors.get(i);
            pages.add(
                    shardCursor.equals(ShardPage.END)
                            ? CompletableFuture.completedFuture(ShardPage.exhausted(shard))
                            : cluster.request(shard, request.with(CURSOR, shardCursor))
                                    .thenApplyAsync(
                                            response -> new ShardPage(
                                                    response, shardCursor, isNewestFirst, () -> cluster.catalog(shard)),
                                            cluster.executor()));
        }
        int countMax = request.limit(HttpCall.LIMIT_DEFAULT);
        boolean isUnpaged = request.get("key") != null // the key index is not paged
                && MessageResource.SCANNING.stream().allMatch(parameter -> request.get(parameter.name()) == null);
        return ShardResponses.whenAll(pages)
                .thenApplyAsync(all -> merge(all, countMax, isNewestFirst, isUnpaged), cluster.executor());
    }

    private static ClusterResponse merge(
            List<ShardPage> pages, int countMax, boolean isNewestFirst, boolean isUnpaged) {
        List<ShardResponse> responses = pages.stream().map(ShardPage::response).toList();
        ShardResponses.check(responses);
        List<ObjectNode> items = new ArrayList<>();
        while (items.size() < countMax) {
            ShardPage next = next(pages, isNewestFirst);
            if (next == null) {
                break;
            }
            items.add(next.poll());
        }
        ObjectNode json = ClusterResponse.list(items);
        boolean hasMore = pages.stream()
                .anyMatch(page -> !page.isExhausted() && !page.response().isUnavailable());
        if (hasMore && !isUnpaged) {
            json.put(NEXT, pages.stream().map(ShardPage::cursor).collect(Collectors.joining(SEPARATOR)));
        }
        return ClusterResponse.of(json, responses);
    }

    /**
     * Returns the page with the next message; null if there is none, or if a shard must be queried again to decide.
     */
    private static @Nullable ShardPage next(List<ShardPage> pages, boolean isNewestFirst) {
        ShardPage best = null;
        for (ShardPage page : pages) {
            JsonNode message = page.peek();
            if (message == null && !page.isExhausted() && !page.response().isUnavailable()) {
                return null;
            }
            if (message != null
                    && (best == null || isBefore(message, Objects.requireNonNull(best.peek()), isNewestFirst))) {
                best = page;
            }
        }
        return best;
    }

    private static boolean isBefore(JsonNode message, JsonNode other, boolean isNewestFirst) {
        int order = ShardPage.stored(message).compareTo(ShardPage.stored(other));
        return isNewestFirst ? order > 0 : order < 0;
    }
}
