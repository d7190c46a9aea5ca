package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.http.api.MessageResource;
import io.ternmq.http.call.Call;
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
final class MessagePages implements ClusterOperation {
    private static final String NEXT = "next";
    private static final String CURSOR = "cursor";
    private static final String SEPARATOR = "~";

    @Override
    public CompletableFuture<ClusterResponse> answer(Shards cluster, ShardRequest request) {
        if (request.get("offset") != null) {
            throw new ProblemException(Problem.wrongValue(
                    ShardRequest.BROKER,
                    "missing",
                    "one of " + cluster.brokers() + ", since each has a partition of that number"));
        }
        boolean isNewestFirst =
                "newest".equals(request.get("order")) || (request.get("order") == null && request.get("from") == null);
        String cursor = Objects.requireNonNullElse(request.get(CURSOR), "");
        List<String> places = cursor.isEmpty()
                ? cluster.shards().stream().map(shard -> "").toList()
                : Arrays.asList(cursor.split(SEPARATOR, -1));
        if (places.size() != cluster.shards().size()) {
            throw new ProblemException(Problem.wrongValue(CURSOR, cursor, "the next value of the previous page"));
        }
        List<CompletableFuture<ShardPage>> pages = new ArrayList<>();
        for (int i = 0; i < places.size(); i++) {
            ShardAddress shard = cluster.shards().get(i);
            String place = places.get(i);
            pages.add(
                    place.equals(ShardPage.OVER)
                            ? CompletableFuture.completedFuture(ShardPage.over(shard))
                            : cluster.one(shard, request.with(CURSOR, place))
                                    .thenApplyAsync(
                                            response -> new ShardPage(
                                                    response, place, isNewestFirst, () -> cluster.catalog(shard)),
                                            cluster.aside()));
        }
        int countMax = request.limit(Call.LIMIT_DEFAULT);
        boolean isWhole = request.get("key") != null // the key index is not paged
                && MessageResource.SCANNING.stream().allMatch(parameter -> request.get(parameter.name()) == null);
        return ShardResponses.whenAll(pages)
                .thenApplyAsync(all -> merge(all, countMax, isNewestFirst, isWhole), cluster.aside());
    }

    private static ClusterResponse merge(List<ShardPage> pages, int countMax, boolean isNewestFirst, boolean isWhole) {
        List<ShardResponse> responses = pages.stream().map(ShardPage::response).toList();
        ShardResponses.check(responses);
        List<ObjectNode> items = new ArrayList<>();
        while (items.size() < countMax) {
            ShardPage next = next(pages, isNewestFirst);
            if (next == null) {
                break;
            }
            items.add(next.take());
        }
        ObjectNode answer = ClusterResponse.list(items);
        boolean hasMore = pages.stream()
                .anyMatch(page -> !page.isOver() && !page.response().isSilent());
        if (hasMore && !isWhole) {
            answer.put(NEXT, pages.stream().map(ShardPage::place).collect(Collectors.joining(SEPARATOR)));
        }
        return ClusterResponse.of(answer, responses);
    }

    /**
     * Returns the page with the next message; null if there is none, or if a shard must be queried again to decide.
     */
    private static @Nullable ShardPage next(List<ShardPage> pages, boolean isNewestFirst) {
        ShardPage best = null;
        for (ShardPage page : pages) {
            JsonNode message = page.peek();
            if (message == null && !page.isOver() && !page.response().isSilent()) {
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
