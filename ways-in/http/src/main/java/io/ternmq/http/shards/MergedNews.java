package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.manage.Page;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Returns the messages that have arrived in any shard of a topic since the cursor. Without a cursor, it returns only
 * the cursor of the current end. An unreachable shard's messages follow once it responds again.
 */
final class MergedNews implements ClusterOperation {
    private static final String CURSOR = "cursor";
    private static final String SEPARATOR = "~";

    @Override
    public CompletableFuture<ClusterResponse> answer(Shards cluster, ShardRequest request) {
        String cursor = request.get(CURSOR);
        return cursor == null || cursor.isEmpty() ? ends(cluster, request) : news(cluster, request, cursor);
    }

    private static CompletableFuture<ClusterResponse> ends(Shards cluster, ShardRequest request) {
        String topic = request.parentPath(1);
        ShardRequest partitions = request.look(topic + "/partitions").with("limit", Integer.toString(Page.LIMIT_MAX));
        return cluster.all(partitions, responses -> {
            ShardResponses.check(responses);
            return answer(
                    List.of(),
                    responses.stream()
                            .map(response -> end(cluster, topic, response))
                            .collect(Collectors.joining(SEPARATOR)),
                    responses);
        });
    }

    private static String end(Shards cluster, String path, ShardResponse response) {
        Topic topic = cluster.catalog(response.from()).topic(ShardRequest.name(path));
        List<String> ends = new ArrayList<>();
        if (topic != null && response.isDone()) {
            for (JsonNode partition : response.json().path("items")) {
                ends.add(topic.queueNo(partition.path("partition").intValue()) + "-"
                        + partition.path("endOffset").longValue());
            }
        }
        return String.join(".", ends);
    }

    private static CompletableFuture<ClusterResponse> news(Shards cluster, ShardRequest request, String cursor) {
        List<String> places = List.of(cursor.split(SEPARATOR, -1));
        List<CompletableFuture<ShardPage>> pages = new ArrayList<>();
        for (int i = 0; i < Math.min(places.size(), cluster.shards().size()); i++) {
            ShardAddress shard = cluster.shards().get(i);
            String place = places.get(i);
            ShardRequest next =
                    request.withPath(request.parentPath(1) + "/messages").with("order", "oldest", CURSOR, place);
            pages.add(cluster.one(shard, next)
                    .thenApplyAsync(
                            response -> new ShardPage(response, place, false, () -> cluster.catalog(shard)),
                            cluster.aside()));
        }
        return ShardResponses.whenAll(pages).thenApplyAsync(MergedNews::merge, cluster.aside());
    }

    private static ClusterResponse merge(List<ShardPage> pages) {
        List<ShardResponse> responses = pages.stream().map(ShardPage::response).toList();
        ShardResponses.check(responses);
        List<ObjectNode> news = new ArrayList<>();
        for (ShardPage page : pages) {
            while (page.peek() != null) {
                news.add(page.take());
            }
        }
        news.sort(Comparator.comparing(ShardPage::stored));
        return answer(news, pages.stream().map(ShardPage::onwards).collect(Collectors.joining(SEPARATOR)), responses);
    }

    private static ClusterResponse answer(List<ObjectNode> news, String cursor, List<ShardResponse> responses) {
        return ClusterResponse.of(ClusterResponse.list(news).put(CURSOR, cursor), responses);
    }
}
