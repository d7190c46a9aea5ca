package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * A shard's response.
 *
 * @param status the HTTP status; 0 or less if there was no response
 * @param type the media type
 * @param body the response body, or the reason why there was no response
 */
record ShardResponse(ShardAddress from, int status, String type, Buffer body) {
    static final int NO_RESPONSE = 0;
    /** The request never reached the shard. */
    private static final int NOT_DELIVERED = -1;

    private static final int OK = 200;
    private static final int REDIRECTED = 300;
    private static final int NOT_FOUND = 404;

    static ShardResponse noResponse(ShardAddress from, String reason) {
        return new ShardResponse(from, NO_RESPONSE, "", Buffer.buffer(reason));
    }

    /** Creates the response for a request that the shard certainly did not execute. */
    static ShardResponse notDelivered(ShardAddress from, String reason) {
        return new ShardResponse(from, NOT_DELIVERED, "", Buffer.buffer(reason));
    }

    /** Creates the response for a body that exceeds the memory limit. */
    static ShardResponse busy(ShardAddress from) {
        Problem busy = Problem.of(
                429,
                "busy",
                "The server is busy; try again shortly",
                "shard responses: memory limit reached (expected: smaller pages, or fewer requests at a time)");
        return new ShardResponse(from, busy.status(), Problem.MEDIA_TYPE, Buffer.buffer(Json.bytes(busy)));
    }

    boolean isSuccess() {
        return status >= OK && status < REDIRECTED;
    }

    boolean isUnavailable() {
        return status <= NO_RESPONSE;
    }

    /** Returns whether the shard may have executed the request although it did not respond. */
    boolean isOutcomeUnknown() {
        return status == NO_RESPONSE;
    }

    boolean isNotFound() {
        return status == NOT_FOUND;
    }

    ObjectNode json() {
        if (body.length() == 0) {
            return Json.mapper().createObjectNode();
        }
        try {
            JsonNode json = Json.tree(body.getBytes());
            if (json instanceof ObjectNode object) {
                return object;
            }
            throw new IllegalStateException(from.broker() + " responded with JSON that is not an object: " + type);
        } catch (IOException e) {
            throw new UncheckedIOException(from.broker() + " responded with invalid JSON: " + type, e);
        }
    }

    /** Returns the shard's error as an exception. */
    ProblemException problem() {
        if (!type.startsWith(Problem.MEDIA_TYPE)) {
            return new ProblemException(Problem.of(
                    502,
                    "failed",
                    "A shard of the cluster failed",
                    from.broker() + " responded with status " + status));
        }
        return new ProblemException(Json.read(body.getBytes(), Problem.class));
    }
}
