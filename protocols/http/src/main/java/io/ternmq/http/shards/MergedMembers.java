package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.http.call.HttpCall;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Merges the connected clients. Most have a connection to each shard, and are listed once with all their addresses. As
 * in the shards, the cursor is based on the client id.
 */
final class MergedMembers implements ClusterOperation {
    private static final String NEXT = "next";
    private static final String ADDRESSES = "addresses";
    private static final Merge MEMBER = Merge.first().all(ADDRESSES);
    /** Sorts after every address of a client. */
    private static final char LAST = '\uffff';

    @Override
    public CompletableFuture<ClusterResponse> execute(Shards cluster, ShardRequest request) {
        int limit = request.limit(HttpCall.LIMIT_DEFAULT);
        return cluster.requestAll(request, responses -> {
            List<ShardResponse> done = ShardResponses.successful(responses);
            boolean isPaged = request.path().endsWith("/connections");
            boolean hasMore = false;
            Map<String, ObjectNode> members = new TreeMap<>();
            for (ShardResponse response : done) {
                ObjectNode json = response.json();
                hasMore |= json.has(NEXT);
                add(members, json.path("items"));
            }
            List<ObjectNode> items = members.values().stream()
                    .limit(isPaged ? limit : Long.MAX_VALUE)
                    .toList();
            ObjectNode json = ClusterResponse.list(items);
            if (isPaged && !items.isEmpty() && (hasMore || members.size() > limit)) {
                json.put(NEXT, key(items.get(items.size() - 1)) + " " + LAST);
            }
            return ClusterResponse.of(json, responses);
        });
    }

    /** Two clients with the same id in one shard stay separate, so that operators can see the duplicate. */
    private static void add(Map<String, ObjectNode> members, JsonNode items) {
        Map<String, Integer> counts = new HashMap<>();
        Map<String, ObjectNode> shardMembers = new LinkedHashMap<>();
        for (JsonNode item : items) {
            ObjectNode member = (ObjectNode) item;
            member.putArray(ADDRESSES).add(member.path("address").asText());
            shardMembers.put(key(member) + " " + counts.merge(key(member), 1, Integer::sum), member);
        }
        shardMembers.forEach((key, member) -> members.merge(key, member, MEMBER::apply));
    }

    private static String key(JsonNode member) {
        return member.path("group").asText() + " "
                + member.path("role").asText().toUpperCase(Locale.ROOT) + " "
                + member.path("clientId").asText();
    }
}
