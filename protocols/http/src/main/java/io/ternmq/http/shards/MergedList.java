package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Merges an unpaged list from all shards.
 *
 * @param merge merges items that have the same key
 * @param keys the properties that identify an item; empty for shard-local items, which are labelled with their shard
 * @param order the sort order
 * @param limit the default maximum number of items
 */
record MergedList(Merge merge, List<String> keys, Comparator<JsonNode> order, int limit) implements ClusterOperation {
    private static final String ITEMS = "items";

    /** Merges items that are equal in the key properties. */
    static MergedList keyed(Merge merge, String... keys) {
        return new MergedList(merge, List.of(keys), by(keys[0]), Integer.MAX_VALUE);
    }

    /** Concatenates shard-local items. */
    static MergedList all(Comparator<JsonNode> order, int limit) {
        return new MergedList(Merge.first(), List.of(), order, limit);
    }

    static Comparator<JsonNode> by(String member) {
        return Comparator.comparing(item -> item.path(member).asText());
    }

    /** Orders earliest first, and items without a time last. */
    static Comparator<JsonNode> byTime(String member) {
        return Comparator.comparing(item -> time(item.path(member)));
    }

    private static Instant time(JsonNode member) {
        return member.isTextual() ? Instant.parse(member.textValue()) : Instant.MAX;
    }

    @Override
    public CompletableFuture<ClusterResponse> execute(Shards cluster, ShardRequest request) {
        return cluster.requestAll(request, responses -> {
            List<ObjectNode> items = items(ShardResponses.successful(responses));
            items.sort(order);
            return ClusterResponse.of(
                    ClusterResponse.list(items.subList(0, Math.min(request.limit(limit), items.size()))), responses);
        });
    }

    private List<ObjectNode> items(List<ShardResponse> responses) {
        List<ObjectNode> all = new ArrayList<>();
        Map<String, ObjectNode> byKey = new LinkedHashMap<>();
        for (ShardResponse response : responses) {
            for (JsonNode item : response.json().path(ITEMS)) {
                if (keys.isEmpty()) {
                    all.add(((ObjectNode) item)
                            .put(ShardRequest.BROKER, response.from().broker()));
                } else {
                    merge.label((ObjectNode) item, response.from().broker());
                    merge.add(byKey, List.of(item), keys.toArray(new String[0]));
                }
            }
        }
        all.addAll(byKey.values());
        return all;
    }
}
