package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.http.call.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Merges the health of all shards. A problem is prefixed with shard names unless all shards have it. */
final class MergedHealth {
    private static final int ATTENTION_MAX = 20;
    private static final String UNREACHABLE = "it has no leader, or its leader is unreachable";
    private static final String DETAIL = "detail";
    private static final String SEVERITY = "severity";
    private static final Merge WAITING = Merge.first().sum("messages").max("seconds");

    private MergedHealth() {}

    /** Merges {@code status} and {@code reasons}. The cluster is never down while any shard responds. */
    static ClusterResponse health(List<ShardResponse> responses) {
        Map<String, List<String>> reasons = new LinkedHashMap<>();
        for (ShardResponse response : responses) {
            if (response.isUnavailable()) {
                reasons.computeIfAbsent(UNREACHABLE, missing -> new ArrayList<>())
                        .add(response.from().broker());
            } else {
                response.json()
                        .path("reasons")
                        .forEach(reason -> reasons.computeIfAbsent(reason.asText(), missing -> new ArrayList<>())
                                .add(response.from().broker()));
            }
        }
        ObjectNode health = Json.mapper().createObjectNode().put("status", reasons.isEmpty() ? "up" : "degraded");
        ArrayNode all = health.putArray("reasons");
        reasons.forEach((reason, brokers) -> all.add(of(brokers, responses.size(), reason)));
        return ClusterResponse.of(health, responses);
    }

    private static String of(List<String> brokers, int shards, String reason) {
        return brokers.size() == shards ? reason : String.join(", ", brokers) + ": " + reason;
    }

    /** Merges the issues, most severe first. */
    static ClusterResponse attention(List<ShardResponse> responses) {
        Map<String, ObjectNode> issues = new LinkedHashMap<>();
        Map<String, List<String>> serverIssues = new LinkedHashMap<>();
        for (ShardResponse response : ShardResponses.successful(responses)) {
            for (JsonNode issue : response.json().path("items")) {
                if (issue.path("kind").asText().equals("server")) {
                    serverIssues
                            .computeIfAbsent(
                                    issue.path(SEVERITY).asText() + " "
                                            + issue.path(DETAIL).asText(),
                                    missing -> new ArrayList<>())
                            .add(response.from().broker());
                } else {
                    WAITING.add(issues, List.of(issue), "kind", "group");
                }
            }
        }
        responses.stream()
                .filter(ShardResponse::isUnavailable)
                .forEach(response -> serverIssues
                        .computeIfAbsent("bad " + UNREACHABLE, missing -> new ArrayList<>())
                        .add(response.from().broker()));
        List<ObjectNode> all = new ArrayList<>(issues.values());
        serverIssues.forEach((issue, brokers) -> {
            int space = issue.indexOf(' ');
            all.add(Json.mapper()
                    .createObjectNode()
                    .put("kind", "server")
                    .put(SEVERITY, issue.substring(0, space))
                    .put("messages", 0)
                    .put("seconds", 0)
                    .put(DETAIL, of(brokers, responses.size(), issue.substring(space + 1))));
        });
        all.sort(MergedList.by(SEVERITY) // "bad" sorts before "warn"
                .thenComparing(Comparator.<JsonNode>comparingLong(
                                issue -> issue.path("seconds").longValue())
                        .reversed()));
        return ClusterResponse.of(ClusterResponse.list(all.subList(0, Math.min(ATTENTION_MAX, all.size()))), responses);
    }
}
