package io.ternmq.http.messaging;

import io.ternmq.http.call.Call;
import io.ternmq.http.call.Callers;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.Needed;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Shape;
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
    public static final String PATH = Call.BASE + "/shard-sends";

    private final OrderStore store;

    public ShardSendResource(OrderStore store) {
        this.store = store;
    }

    /** The HTTP status and body for one forwarded request. */
    public record OrderAnswer(int status, Buffer json) {}

    public List<Operation> operations() {
        return List.of(Operation.post(PATH, "Stores sends forwarded by another shard of the cluster; for shards only.")
                .takes(byte[].class)
                .needs(Needed.LOGIN)
                .answers(Shape.text("application/octet-stream"), this::store));
    }

    private void store(Call call) {
        List<SendOrder> orders = SendOrderCodec.decode(call.bodyBytes());
        new Answers(call, orders.size()).store(orders);
    }

    /** Decodes a shard's response into one entry per request, in request order. */
    public static List<OrderAnswer> answers(Buffer body) {
        List<OrderAnswer> answers = new ArrayList<>();
        for (int at = 0; at < body.length(); ) {
            int begin = at + 2 * Integer.BYTES;
            int end = begin + body.getInt(at + Integer.BYTES);
            answers.add(new OrderAnswer(body.getInt(at), body.getBuffer(begin, end)));
            at = end;
        }
        return answers;
    }

    /** Collects the outcomes, which arrive in any order. Confined to the request's event loop. */
    private final class Answers {
        private final Call call;
        private final List<@Nullable SendOutcome> outcomes;
        private int missing;

        Answers(Call call, int count) {
            this.call = call;
            this.outcomes = new ArrayList<>(Collections.nCopies(count, null));
            this.missing = count;
        }

        void store(List<SendOrder> orders) {
            for (int i = 0; i < orders.size(); i++) {
                int at = i;
                SendOrder order = orders.get(i);
                store.store(Callers.of(call.client(), order.sender()), order, outcome -> put(at, outcome));
            }
        }

        private void put(int at, SendOutcome outcome) {
            outcomes.set(at, outcome);
            if (--missing > 0) {
                return;
            }
            Buffer answer = Buffer.buffer();
            for (SendOutcome each : outcomes) {
                if (each != null) {
                    byte[] json = Json.bytes(each.answer());
                    answer.appendInt(each.status())
                            .appendInt(json.length + 1)
                            .appendBytes(json)
                            .appendByte((byte) '\n');
                }
            }
            call.bytes("application/octet-stream", answer);
        }
    }
}
