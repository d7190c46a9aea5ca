package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.admin.Page;
import io.ternmq.shard.catalog.Topic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Returns the messages that have arrived in any shard of a topic since the cursor. Without a cursor, it returns only
 * the cursor of the current end. An unreachable shard's messages follow once it responds again.
 */
final class MergedTail implements ClusterOperation {
    private static final String CURSOR = "cursor";
    private static final String SEPARATOR = "~";

    @Override
    public CompletableFuture<ClusterResponse> execute(Shards cluster, ShardRequest request) {
        String cursor = request.get(CURSOR);
        return cursor == null || cursor.isEmpty() ? ends(cluster, request) : poll(cluster, request, cursor);
    }

    private static CompletableFuture<ClusterResponse> ends(Shards cluster, ShardRequest request) {
        String topic = request.parentPath(1);
        ShardRequest partitions = request.newGet(topic + "/partitions").with("limit", Integer.toString(Page.LIMIT_MAX));
        return cluster.requestAll(partitions, responses -> {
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
        Topic topic = cluster.catalog(response.from()).topic(ShardRequest.lastSegment(path));
        List<String> ends = new ArrayList<>();
        if (topic != null && response.isSuccess()) {
            for (JsonNode partition : response.json().path("items")) {
                ends.add(topic.queueNo(partition.path("partition").intValue()) + "-"
                        + partition.path("endOffset").longValue());
            }
        }
        return String.join(".", ends);
    }

    private static CompletableFuture<ClusterResponse> poll(Shards cluster, ShardRequest request, String cursor) {
        List<String> cursors = List.of(cursor.split(SEPARATOR, -1));
        List<CompletableFuture<ShardPage>> pages = new ArrayList<>();
        for (int i = 0; i < Math.min(cursors.size(), cluster.shards().size()); i++) {
            ShardAddress shard = cluster.shards().get(i);
            String shardCursor = cursors.get(i);
            ShardRequest next =
                    request.withPath(request.parentPath(1) + "/messages").with("order", "oldest", CURSOR, shardCursor);
            pages.add(cluster.request(shard, next)
                    .thenApplyAsync(
                            response -> new ShardPage(response, shardCursor, false, () -> cluster.catalog(shard)),
                            cluster.executor()));
        }
        return ShardResponses.whenAll(pages).thenApplyAsync(MergedTail::merge, cluster.executor());
    }

    private static ClusterResponse merge(List<ShardPage> pages) {
        List<ShardResponse> responses = pages.stream().map(ShardPage::response).toList();
        ShardResponses.check(responses);
        List<ObjectNode> messages = new ArrayList<>();
        for (ShardPage page : pages) {
            while (page.peek() != null) {
                messages.add(page.poll());
            }
        }
        messages.sort(Comparator.comparing(ShardPage::stored));
        return answer(
                messages,
                pages.stream().map(ShardPage::resumeCursor).collect(Collectors.joining(SEPARATOR)),
                responses);
    }

    private static ClusterResponse answer(List<ObjectNode> messages, String cursor, List<ShardResponse> responses) {
        return ClusterResponse.of(ClusterResponse.list(messages).put(CURSOR, cursor), responses);
    }
}
