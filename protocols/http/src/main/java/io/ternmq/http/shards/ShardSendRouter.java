package io.ternmq.http.shards;

import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.broker.send.ProduceRequest;
import io.ternmq.broker.send.RoundRobin;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Problem;
import io.ternmq.http.messaging.HttpSendExecutor;
import io.ternmq.http.messaging.HttpSendRequest;
import io.ternmq.http.messaging.HttpSendRequestCodec;
import io.ternmq.http.messaging.SendRouter;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.RejectedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Spreads HTTP sends over all shards as RocketMQ producers do: each request goes to the next reachable shard. Some
 * sends are pinned to one shard and never fail over: those with an ordering key, a message id (for deduplication) or
 * an explicit partition, and those to a compacted topic, where each key has one latest message. Thread-safe.
 */
final class ShardSendRouter implements SendRouter {
    /** Fibonacci hashing, so that the keys of one shard still spread over all of its partitions. */
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private static final int SPREAD_SHIFT = 33;
    private static final int BUSY = 429;
    private static final int UNAVAILABLE = 503;

    private final Shards cluster;
    private final ShardAddress local;
    private final MemoryLimit memory;
    private final SendBatches batches = new SendBatches();
    private final RoundRobin turns = new RoundRobin();

    /** @param memory charged for the requests being forwarded */
    ShardSendRouter(Shards cluster, MemoryLimit memory) {
        this.cluster = cluster;
        this.local = cluster.shards().get(cluster.localNumber());
        this.memory = memory;
    }

    @Override
    public String broker() {
        return local.broker();
    }

    @Override
    public boolean tryClaimLocalTurn(String topic) {
        if (isPinnedToMetadataShard(topic)) {
            return local.equals(cluster.metadataShard());
        }
        AtomicInteger turn = turns.counter(topic);
        int next = turn.get();
        return Math.floorMod(next, cluster.shards().size()) == cluster.localNumber()
                && cluster.broker().readOnlyReason() == null
                && turn.compareAndSet(next, next + 1);
    }

    /** True for a compacted topic, and for an unknown one, since only the metadata shard creates topics. */
    private boolean isPinnedToMetadataShard(String topic) {
        Topic existing = cluster.broker().catalog().topic(topic);
        return existing == null || existing.isCompacted();
    }

    @Override
    public void route(HttpCall httpCall, HttpSendRequest sendRequest, Consumer<HttpSendRequest> storeLocally) {
        List<ShardAddress> candidates = candidates(httpCall.get(HttpCall.BROKER, ""), sendRequest);
        if (candidates.get(0).equals(local)) {
            storeLocally.accept(sendRequest);
            return;
        }
        MemoryLimit.Share held = memory.newShare();
        httpCall.onEnd(held::close);
        HttpSendRequest named = sendRequest.withIds(cluster.broker().timeMs());
        byte[] encoded = HttpSendRequestCodec.encode(named);
        if (!held.tryHold(encoded.length)) {
            httpCall.problem(Problem.of(RejectedException.busy()));
            return;
        }
        String caller = ShardToken.encodeCaller(httpCall.client().principal());
        store(
                httpCall,
                candidates,
                target -> batches.send(cluster.client(), target, caller, encoded),
                () -> storeLocally.accept(named));
    }

    /** Returns the candidate shards in failover order. */
    private List<ShardAddress> candidates(String named, HttpSendRequest sendRequest) {
        if (!named.isEmpty()) {
            return List.of(cluster.find(named));
        }
        if (sendRequest.partition() != ProduceRequest.ANY_QUEUE || isPinnedToMetadataShard(sendRequest.topic())) {
            return List.of(cluster.metadataShard());
        }
        int count = cluster.shards().size();
        String key = sendRequest.routingKey();
        if (key != null) {
            long hash = (key.hashCode() * SPREAD) >>> SPREAD_SHIFT;
            return List.of(cluster.shards().get((int) (hash % count)));
        }
        List<ShardAddress> candidates = new ArrayList<>(count);
        int first = turns.counter(sendRequest.topic()).getAndIncrement();
        for (int i = 0; i < count; i++) {
            ShardAddress shard = cluster.shards().get(Math.floorMod(first + i, count));
            if (shard.equals(local)
                    ? cluster.broker().readOnlyReason() == null
                    : !cluster.client().isUnreachable(shard)) {
                candidates.add(shard);
            }
        }
        return candidates.isEmpty() ? List.of(local) : candidates;
    }

    private void store(
            HttpCall httpCall,
            List<ShardAddress> candidates,
            Function<ShardAddress, CompletableFuture<ShardResponse>> forward,
            Runnable storeLocally) {
        ShardAddress target = candidates.get(0);
        if (target.equals(local)) {
            storeLocally.run();
            return;
        }
        // Retry once after a leader change; the shard deduplicates by message id.
        CompletableFuture<ShardResponse> result = forward.apply(target)
                .thenCompose(response -> response.isOutcomeUnknown()
                        ? forward.apply(target).thenApply(again -> again.isUnavailable() ? response : again)
                        : CompletableFuture.completedFuture(response));
        httpCall.then(result, response -> {
            if (candidates.size() > 1 && !response.isSuccess() && shouldFailOver(response)) {
                store(httpCall, candidates.subList(1, candidates.size()), forward, storeLocally);
            } else if (response.isOutcomeUnknown()) {
                httpCall.problem(
                        HttpSendExecutor.unknownOutcome(UNAVAILABLE, target.broker() + ": " + response.body()));
            } else {
                ClusterResponse relayed = ClusterResponse.of(response);
                httpCall.respond(relayed.status(), relayed.type(), relayed.body());
            }
        });
    }

    /** Returns whether to try another shard: this one is unreachable, busy, or does not have a new topic yet. */
    private static boolean shouldFailOver(ShardResponse response) {
        return response.isUnavailable()
                || response.isNotFound()
                || response.status() == BUSY
                || response.status() == UNAVAILABLE;
    }
}
