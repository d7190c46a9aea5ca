package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.admin.AuditAdmin;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.ProblemException;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Merges the audit logs of all shards. Entries are messages in a topic, so message paging is reused. */
final class MergedAudit implements ClusterOperation {
    private static final int NOT_FOUND = 404;
    private static final String ITEMS = "items";

    private final MergedMessagePages messages = new MergedMessagePages();

    @Override
    public CompletableFuture<ClusterResponse> execute(Shards cluster, ShardRequest request) {
        ShardRequest lines = request.withPath(HttpCall.BASE + "/topics/" + AuditAdmin.TOPIC + "/messages")
                .with("encoding", "json");
        return messages.execute(cluster, lines)
                .thenApply(MergedAudit::toEntries)
                .exceptionally(MergedAudit::emptyIfNotFound);
    }

    private static ClusterResponse toEntries(ClusterResponse found) {
        ObjectNode page = found.json();
        ArrayNode entries = Json.mapper().createArrayNode();
        for (JsonNode line : page.path(ITEMS)) {
            ObjectNode details = details(line.path("body"));
            details.remove("when");
            ObjectNode entry = entries.addObject();
            entry.set("time", line.get("stored"));
            for (String member : List.of("who", "action", "subject")) {
                JsonNode value = details.remove(member);
                entry.put(member, value == null ? "" : value.asText());
            }
            entry.set("details", details);
            entry.set(ShardRequest.BROKER, line.get(ShardRequest.BROKER));
        }
        page.set(ITEMS, entries);
        return new ClusterResponse(
                found.status(), found.type(), Buffer.buffer(Json.bytes(page)).appendString("\n"));
    }

    private static ObjectNode details(JsonNode body) {
        return body.isPojo() && Json.read(Json.bytes(body), JsonNode.class) instanceof ObjectNode details
                ? details
                : Json.mapper().createObjectNode();
    }

    /** Maps a 404 to an empty list, because the topic is created with the first entry. */
    private static ClusterResponse emptyIfNotFound(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof ProblemException rejected && rejected.problem().status() == NOT_FOUND) {
            return ClusterResponse.of(ClusterResponse.list(List.of()), List.of());
        }
        throw failure instanceof CompletionException wrapped ? wrapped : new CompletionException(failure);
    }
}
