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
 * What a shard has answered.
 *
 * @param from which shard
 * @param status HTTP's; 0 or less when no answer came
 * @param type media type of the body
 * @param body the answer; why none came
 */
record ShardResponse(ShardAddress from, int status, String type, Buffer body) {
    static final int SILENT = 0;
    /** The shard has not got the request. */
    private static final int UNREACHED = -1;

    private static final int OK = 200;
    private static final int REDIRECTED = 300;
    private static final int NOT_FOUND = 404;

    static ShardResponse silent(ShardAddress from, String why) {
        return new ShardResponse(from, SILENT, "", Buffer.buffer(why));
    }

    /** @return the same, where the shard has certainly done nothing */
    static ShardResponse unreached(ShardAddress from, String why) {
        return new ShardResponse(from, UNREACHED, "", Buffer.buffer(why));
    }

    /** @return that there is no room for what the shard answers */
    static ShardResponse busy(ShardAddress from) {
        Problem busy = Problem.of(
                429,
                "busy",
                "Too much is to be done; try again in a moment",
                "answers of shards: no room for more (expected: smaller pages, or fewer requests at a time)");
        return new ShardResponse(from, busy.status(), Problem.MEDIA_TYPE, Buffer.buffer(Json.bytes(busy)));
    }

    boolean isDone() {
        return status >= OK && status < REDIRECTED;
    }

    boolean isSilent() {
        return status <= SILENT;
    }

    /** @return whether the shard may have done what it was asked, although no answer came */
    boolean isOutcomeUnknown() {
        return status == SILENT;
    }

    /** @return whether the shard does not have what it was asked for */
    boolean isUnknown() {
        return status == NOT_FOUND;
    }

    ObjectNode json() {
        if (body.length() == 0) {
            return Json.mapper().createObjectNode();
        }
        try {
            JsonNode answer = Json.tree(body.getBytes());
            if (answer instanceof ObjectNode object) {
                return object;
            }
            throw new IllegalStateException(from.broker() + " answered with no object: " + type);
        } catch (IOException e) {
            throw new UncheckedIOException(from.broker() + " answered with no JSON: " + type, e);
        }
    }

    /** @return what it was refused with */
    ProblemException problem() {
        if (!type.startsWith(Problem.MEDIA_TYPE)) {
            return new ProblemException(
                    Problem.of(502, "failed", "A shard of the cluster failed", from.broker() + " answered " + status));
        }
        return new ProblemException(Json.read(body.getBytes(), Problem.class));
    }
}
