package io.ternmq.http.shards;

import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.http.call.Problem;
import io.ternmq.http.messaging.ShardSendResource;
import io.ternmq.http.messaging.ShardSendResource.ForwardedResponse;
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
    private static final int IN_FLIGHT_MAX = 2;

    /** The batch size limit, far below the server's limit for request bodies. */
    private static final int BYTES_MAX = 1024 * 1024;

    /** Larger than any batch response, so that stored messages are never reported as rejected. */
    private static final long RESPONSE_BYTES_MAX = 32L * 1024 * 1024;

    private final Map<BatchKey, SendQueue> queues = new HashMap<>();

    /** A batch is sent to one shard on behalf of one caller. */
    private record BatchKey(ShardAddress shard, String caller) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record PendingSend(byte[] encoded, CompletableFuture<ShardResponse> response) {}

    private static final class SendQueue {
        final ArrayDeque<PendingSend> sends = new ArrayDeque<>();
        int inFlight;
    }

    /** Queues an encoded request and returns the shard's response to it. */
    CompletableFuture<ShardResponse> send(ShardClient client, ShardAddress shard, String caller, byte[] encoded) {
        PendingSend pendingSend = new PendingSend(encoded, new CompletableFuture<>());
        BatchKey batchKey = new BatchKey(shard, caller);
        synchronized (queues) {
            queues.computeIfAbsent(batchKey, missing -> new SendQueue()).sends.add(pendingSend);
        }
        sendNext(client, batchKey);
        return pendingSend.response;
    }

    private void sendNext(ShardClient client, BatchKey batchKey) {
        List<PendingSend> batch = next(batchKey);
        if (batch.isEmpty()) {
            return;
        }
        Buffer body = Buffer.buffer();
        batch.forEach(pendingSend -> body.appendBytes(pendingSend.encoded));
        MemoryLimit.Share held = new MemoryLimit(RESPONSE_BYTES_MAX, RESPONSE_BYTES_MAX).newShare();
        ShardRequest request = new ShardRequest(
                HttpMethod.POST, ShardSendResource.PATH, Map.of(), Map.of(), body, batchKey.caller, held);
        var unused = client.request(batchKey.shard, request).whenComplete((response, failure) -> {
            held.close();
            synchronized (queues) {
                Objects.requireNonNull(queues.get(batchKey)).inFlight--;
            }
            sendNext(client, batchKey);
            complete(batch, failure == null ? response : ShardResponse.noResponse(batchKey.shard, failure.toString()));
        });
    }

    /** Returns the next batch; empty if nothing is queued or the in-flight limit is reached. */
    private List<PendingSend> next(BatchKey batchKey) {
        List<PendingSend> batch = new ArrayList<>();
        synchronized (queues) {
            SendQueue queue = queues.get(batchKey);
            if (queue == null || queue.inFlight == IN_FLIGHT_MAX) {
                return batch;
            }
            long bytes = 0;
            while (!queue.sends.isEmpty()
                    && (batch.isEmpty() || bytes + queue.sends.getFirst().encoded.length <= BYTES_MAX)) {
                PendingSend pendingSend = queue.sends.remove();
                bytes += pendingSend.encoded.length;
                batch.add(pendingSend);
            }
            if (!batch.isEmpty()) {
                queue.inFlight++;
            } else if (queue.inFlight == 0) {
                queues.remove(batchKey);
            }
        }
        return batch;
    }

    private static void complete(List<PendingSend> batch, ShardResponse response) {
        List<ForwardedResponse> responses =
                response.isSuccess() ? ShardSendResource.decodeResponses(response.body()) : List.of();
        for (int i = 0; i < batch.size(); i++) {
            batch.get(i).response.complete(response.isSuccess() ? of(response.from(), responses.get(i)) : response);
        }
    }

    private static ShardResponse of(ShardAddress shard, ForwardedResponse answer) {
        boolean isStored = answer.status() < 300;
        return new ShardResponse(
                shard, answer.status(), isStored ? ClusterResponse.JSON : Problem.MEDIA_TYPE, answer.json());
    }
}
