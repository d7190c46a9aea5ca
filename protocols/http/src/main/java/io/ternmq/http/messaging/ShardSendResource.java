package io.ternmq.http.messaging;

import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.HttpCallers;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives batches of send requests forwarded by other shards. The response has one entry per request, sizes in bytes:
 * <pre>
 *   HTTP status 4 | length 4 | JSON
 * </pre>
 */
public final class ShardSendResource {
    public static final String PATH = HttpCall.BASE + "/shard-sends";

    private final HttpSendExecutor store;

    public ShardSendResource(HttpSendExecutor store) {
        this.store = store;
    }

    /** The HTTP status and body for one forwarded request. */
    public record ForwardedResponse(int status, Buffer json) {}

    public List<Operation> operations() {
        return List.of(Operation.post(PATH, "Stores sends forwarded by another shard of the cluster; for shards only.")
                .accepts(byte[].class)
                .requires(RequiredRole.LOGIN)
                .responds(ResponseSchema.text("application/octet-stream"), this::store));
    }

    private void store(HttpCall httpCall) {
        List<HttpSendRequest> sendRequests = HttpSendRequestCodec.decode(httpCall.bodyBytes());
        new OutcomeCollector(httpCall, sendRequests.size()).store(sendRequests);
    }

    /** Decodes a shard's response into one entry per request, in request order. */
    public static List<ForwardedResponse> decodeResponses(Buffer body) {
        List<ForwardedResponse> responses = new ArrayList<>();
        for (int at = 0; at < body.length(); ) {
            int begin = at + 2 * Integer.BYTES;
            int end = begin + body.getInt(at + Integer.BYTES);
            responses.add(new ForwardedResponse(body.getInt(at), body.getBuffer(begin, end)));
            at = end;
        }
        return responses;
    }

    /** Collects the outcomes, which arrive in any order. Confined to the request's event loop. */
    private final class OutcomeCollector {
        private final HttpCall httpCall;
        private final List<@Nullable SendOutcome> outcomes;
        private int missing;

        OutcomeCollector(HttpCall httpCall, int count) {
            this.httpCall = httpCall;
            this.outcomes = new ArrayList<>(Collections.nCopies(count, null));
            this.missing = count;
        }

        void store(List<HttpSendRequest> sendRequests) {
            for (int i = 0; i < sendRequests.size(); i++) {
                int at = i;
                HttpSendRequest sendRequest = sendRequests.get(i);
                store.store(
                        HttpCallers.of(httpCall.client(), sendRequest.sender()),
                        sendRequest,
                        outcome -> put(at, outcome));
            }
        }

        private void put(int at, SendOutcome outcome) {
            outcomes.set(at, outcome);
            if (--missing > 0) {
                return;
            }
            Buffer response = Buffer.buffer();
            for (SendOutcome each : outcomes) {
                if (each != null) {
                    byte[] json = Json.bytes(each.response());
                    response.appendInt(each.status())
                            .appendInt(json.length + 1)
                            .appendBytes(json)
                            .appendByte((byte) '\n');
                }
            }
            httpCall.bytes("application/octet-stream", response);
        }
    }
}
