package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.http.call.Call;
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
    public CompletableFuture<ClusterResponse> answer(Shards cluster, ShardRequest request) {
        int limit = request.limit(Call.LIMIT_DEFAULT);
        return cluster.all(request, responses -> {
            List<ShardResponse> done = ShardResponses.done(responses);
            boolean isPaged = request.path().endsWith("/connections");
            boolean hasMore = false;
            Map<String, ObjectNode> members = new TreeMap<>();
            for (ShardResponse response : done) {
                ObjectNode answer = response.json();
                hasMore |= answer.has(NEXT);
                add(members, answer.path("items"));
            }
            List<ObjectNode> items = members.values().stream()
                    .limit(isPaged ? limit : Long.MAX_VALUE)
                    .toList();
            ObjectNode answer = ClusterResponse.list(items);
            if (isPaged && !items.isEmpty() && (hasMore || members.size() > limit)) {
                answer.put(NEXT, key(items.get(items.size() - 1)) + " " + LAST);
            }
            return ClusterResponse.of(answer, responses);
        });
    }

    /** Two clients with the same id in one shard stay separate, so that operators can see the duplicate. */
    private static void add(Map<String, ObjectNode> members, JsonNode items) {
        Map<String, Integer> counts = new HashMap<>();
        Map<String, ObjectNode> own = new LinkedHashMap<>();
        for (JsonNode item : items) {
            ObjectNode member = (ObjectNode) item;
            member.putArray(ADDRESSES).add(member.path("address").asText());
            own.put(key(member) + " " + counts.merge(key(member), 1, Integer::sum), member);
        }
        own.forEach((key, member) -> members.merge(key, member, MEMBER::apply));
    }

    private static String key(JsonNode member) {
        return member.path("group").asText() + " "
                + member.path("role").asText().toUpperCase(Locale.ROOT) + " "
                + member.path("clientId").asText();
    }
}
