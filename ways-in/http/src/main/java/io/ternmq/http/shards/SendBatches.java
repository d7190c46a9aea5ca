package io.ternmq.http.shards;

import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.http.call.Problem;
import io.ternmq.http.messaging.ShardSendResource;
import io.ternmq.http.messaging.ShardSendResource.OrderAnswer;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Forwards send requests to other shards in batches. As in group commit, requests that arrive while a batch is in
 * flight go with the next batch. Thread-safe.
 */
final class SendBatches {
    /** Maximum number of in-flight batches per caller and shard. */
    private static final int UNDER_WAY_MAX = 2;

    /** The batch size limit, far below the server's limit for request bodies. */
    private static final int BYTES_MAX = 1024 * 1024;

    /** Larger than any batch response, so that stored messages are never reported as rejected. */
    private static final long ANSWER_BYTES_MAX = 32L * 1024 * 1024;

    private final Map<Line, Waiting> waiting = new HashMap<>();

    /** A batch is sent to one shard on behalf of one caller. */
    private record Line(ShardAddress shard, String who) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Order(byte[] encoded, CompletableFuture<ShardResponse> answer) {}

    private static final class Waiting {
        final ArrayDeque<Order> orders = new ArrayDeque<>();
        int underWay;
    }

    /** Queues an encoded request and returns the shard's response to it. */
    CompletableFuture<ShardResponse> send(ShardClient client, ShardAddress shard, String who, byte[] encoded) {
        Order order = new Order(encoded, new CompletableFuture<>());
        Line line = new Line(shard, who);
        synchronized (waiting) {
            waiting.computeIfAbsent(line, missing -> new Waiting()).orders.add(order);
        }
        sendNext(client, line);
        return order.answer;
    }

    private void sendNext(ShardClient client, Line line) {
        List<Order> batch = next(line);
        if (batch.isEmpty()) {
            return;
        }
        Buffer body = Buffer.buffer();
        batch.forEach(order -> body.appendBytes(order.encoded));
        MemoryLimit.Share held = new MemoryLimit(ANSWER_BYTES_MAX, ANSWER_BYTES_MAX).newShare();
        ShardRequest request =
                new ShardRequest(HttpMethod.POST, ShardSendResource.PATH, Map.of(), Map.of(), body, line.who, held);
        var unused = client.ask(line.shard, request).whenComplete((response, failure) -> {
            held.close();
            synchronized (waiting) {
                Objects.requireNonNull(waiting.get(line)).underWay--;
            }
            sendNext(client, line);
            answer(batch, failure == null ? response : ShardResponse.silent(line.shard, failure.toString()));
        });
    }

    /** Returns the next batch; empty if nothing is queued or the in-flight limit is reached. */
    private List<Order> next(Line line) {
        List<Order> batch = new ArrayList<>();
        synchronized (waiting) {
            Waiting there = waiting.get(line);
            if (there == null || there.underWay == UNDER_WAY_MAX) {
                return batch;
            }
            long bytes = 0;
            while (!there.orders.isEmpty()
                    && (batch.isEmpty() || bytes + there.orders.getFirst().encoded.length <= BYTES_MAX)) {
                Order order = there.orders.remove();
                bytes += order.encoded.length;
                batch.add(order);
            }
            if (!batch.isEmpty()) {
                there.underWay++;
            } else if (there.underWay == 0) {
                waiting.remove(line);
            }
        }
        return batch;
    }

    private static void answer(List<Order> batch, ShardResponse response) {
        List<OrderAnswer> answers = response.isDone() ? ShardSendResource.answers(response.body()) : List.of();
        for (int i = 0; i < batch.size(); i++) {
            batch.get(i).answer.complete(response.isDone() ? of(response.from(), answers.get(i)) : response);
        }
    }

    private static ShardResponse of(ShardAddress shard, OrderAnswer answer) {
        boolean isStored = answer.status() < 300;
        return new ShardResponse(
                shard, answer.status(), isStored ? ClusterResponse.JSON : Problem.MEDIA_TYPE, answer.json());
    }
}
