package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The merged response for the whole cluster.
 *
 * @param status the HTTP status
 * @param type the media type
 * @param body empty for no content
 */
record ClusterResponse(int status, String type, Buffer body) {
    /** The property that lists the shards missing from a response. */
    static final String MISSING = "missing";

    static final String JSON = "application/json";

    private static final int OK = 200;

    /** Returns the object as a response, adding the names of unreachable shards. */
    static ClusterResponse of(ObjectNode object, List<ShardResponse> responses) {
        return of(OK, object, responses);
    }

    static ClusterResponse of(int status, ObjectNode object, List<ShardResponse> responses) {
        List<String> unreachable = unreachableBrokers(responses);
        if (!unreachable.isEmpty()) {
            ArrayNode missing = object.putArray(MISSING);
            unreachable.forEach(missing::add);
        }
        return new ClusterResponse(status, JSON, Json.line(object));
    }

    /** Wraps items in the API's list format. */
    static ObjectNode list(Collection<? extends JsonNode> items) {
        ObjectNode list = Json.mapper().createObjectNode();
        list.putArray("items").addAll(items);
        return list;
    }

    ObjectNode json() {
        try {
            return (ObjectNode) Json.tree(body.getBytes());
        } catch (IOException e) {
            throw new UncheckedIOException("a merged response is not valid JSON", e);
        }
    }

    /** Relays one shard's response; throws its problem if it failed. */
    static ClusterResponse of(ShardResponse response) {
        if (response.isUnavailable()) {
            throw unavailable(List.of(response));
        }
        if (!response.isSuccess()) {
            throw response.problem();
        }
        return new ClusterResponse(response.status(), response.type(), response.body());
    }

    static List<String> unreachableBrokers(List<ShardResponse> responses) {
        return responses.stream()
                .filter(ShardResponse::isUnavailable)
                .map(response -> response.from().broker())
                .toList();
    }

    /** Returns the 503 problem for a request that needs unreachable shards. */
    static ProblemException unavailable(List<ShardResponse> responses) {
        return new ProblemException(Problem.of(
                503,
                "shard-silent",
                "Part of the cluster is unreachable",
                responses.stream()
                        .filter(ShardResponse::isUnavailable)
                        .map(response -> response.from().broker() + ": " + response.body())
                        .collect(Collectors.joining("; "))));
    }
}
