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
 * What a caller is answered for the whole cluster.
 *
 * @param status HTTP's
 * @param type media type of the body
 * @param body empty for nothing
 */
record ClusterResponse(int status, String type, Buffer body) {
    /** The member that names shards whose part an answer lacks. */
    static final String MISSING = "missing";

    static final String JSON = "application/json";

    private static final int OK = 200;

    /** @return the object, with the names of shards that did not answer */
    static ClusterResponse of(ObjectNode object, List<ShardResponse> responses) {
        return of(OK, object, responses);
    }

    static ClusterResponse of(int status, ObjectNode object, List<ShardResponse> responses) {
        List<String> silent = silent(responses);
        if (!silent.isEmpty()) {
            ArrayNode missing = object.putArray(MISSING);
            silent.forEach(missing::add);
        }
        return new ClusterResponse(status, JSON, Json.line(object));
    }

    /** @return an object with the items, as lists of the API are */
    static ObjectNode list(Collection<? extends JsonNode> items) {
        ObjectNode list = Json.mapper().createObjectNode();
        list.putArray("items").addAll(items);
        return list;
    }

    ObjectNode json() {
        try {
            return (ObjectNode) Json.tree(body.getBytes());
        } catch (IOException e) {
            throw new UncheckedIOException("a merged response is no JSON", e);
        }
    }

    /** @return as one shard has answered; throws what it refused */
    static ClusterResponse of(ShardResponse response) {
        if (response.isSilent()) {
            throw unavailable(List.of(response));
        }
        if (!response.isDone()) {
            throw response.problem();
        }
        return new ClusterResponse(response.status(), response.type(), response.body());
    }

    static List<String> silent(List<ShardResponse> responses) {
        return responses.stream()
                .filter(ShardResponse::isSilent)
                .map(response -> response.from().broker())
                .toList();
    }

    /** @return that nothing can be said or done without shards that do not answer */
    static ProblemException unavailable(List<ShardResponse> responses) {
        return new ProblemException(Problem.of(
                503,
                "shard-silent",
                "A part of the cluster does not answer",
                responses.stream()
                        .filter(ShardResponse::isSilent)
                        .map(response -> response.from().broker() + ": " + response.body())
                        .collect(Collectors.joining("; "))));
    }
}
