package io.ternmq.http.shards;

import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.broker.send.Draft;
import io.ternmq.broker.send.RoundRobin;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.Problem;
import io.ternmq.http.messaging.OrderStore;
import io.ternmq.http.messaging.SendOrder;
import io.ternmq.http.messaging.SendOrderCodec;
import io.ternmq.http.messaging.SendRouter;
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
    private final ShardAddress own;
    private final MemoryLimit memory;
    private final SendBatches batches = new SendBatches();
    private final RoundRobin turns = new RoundRobin();

    /** @param memory charged for the requests being forwarded */
    ShardSendRouter(Shards cluster, MemoryLimit memory) {
        this.cluster = cluster;
        this.own = cluster.shards().get(cluster.own());
        this.memory = memory;
    }

    @Override
    public String broker() {
        return own.broker();
    }

    @Override
    public boolean storesNext(String topic) {
        if (hasOnePlace(topic)) {
            return own.equals(cluster.first());
        }
        AtomicInteger turn = turns.counter(topic);
        int next = turn.get();
        return Math.floorMod(next, cluster.shards().size()) == cluster.own()
                && cluster.broker().readOnlyReason() == null
                && turn.compareAndSet(next, next + 1);
    }

    /** True for a compacted topic, and for an unknown one, since only the metadata shard creates topics. */
    private boolean hasOnePlace(String topic) {
        Topic known = cluster.broker().catalog().topic(topic);
        return known == null || known.isCompacted();
    }

    @Override
    public void route(Call call, SendOrder order, Consumer<SendOrder> storeHere) {
        List<ShardAddress> places = places(call.get(ClusterApi.BROKER, ""), order);
        if (places.get(0).equals(own)) {
            storeHere.accept(order);
            return;
        }
        MemoryLimit.Share held = memory.newShare();
        call.whenEnded(held::close);
        SendOrder named = order.withIds(cluster.broker().timeMs());
        byte[] encoded = SendOrderCodec.encode(named);
        if (!held.tryHold(encoded.length)) {
            call.problem(Problem.of(RefusedException.busy()));
            return;
        }
        String who = ShardPass.who(call.client().principal());
        store(
                call,
                places,
                place -> batches.send(cluster.client(), place, who, encoded),
                () -> storeHere.accept(named));
    }

    /** Returns the candidate shards in failover order. */
    private List<ShardAddress> places(String named, SendOrder order) {
        if (!named.isEmpty()) {
            return List.of(cluster.find(named));
        }
        if (order.partition() != Draft.ANY_QUEUE || hasOnePlace(order.topic())) {
            return List.of(cluster.first());
        }
        int count = cluster.shards().size();
        String key = order.placingKey();
        if (key != null) {
            long hash = (key.hashCode() * SPREAD) >>> SPREAD_SHIFT;
            return List.of(cluster.shards().get((int) (hash % count)));
        }
        List<ShardAddress> places = new ArrayList<>(count);
        int first = turns.counter(order.topic()).getAndIncrement();
        for (int i = 0; i < count; i++) {
            ShardAddress shard = cluster.shards().get(Math.floorMod(first + i, count));
            if (shard.equals(own)
                    ? cluster.broker().readOnlyReason() == null
                    : !cluster.client().isAway(shard)) {
                places.add(shard);
            }
        }
        return places.isEmpty() ? List.of(own) : places;
    }

    private void store(
            Call call,
            List<ShardAddress> places,
            Function<ShardAddress, CompletableFuture<ShardResponse>> ask,
            Runnable storeHere) {
        ShardAddress place = places.get(0);
        if (place.equals(own)) {
            storeHere.run();
            return;
        }
        // Retry once after a leader change; the shard deduplicates by message id.
        CompletableFuture<ShardResponse> asked = ask.apply(place)
                .thenCompose(response -> response.isOutcomeUnknown()
                        ? ask.apply(place).thenApply(again -> again.isSilent() ? response : again)
                        : CompletableFuture.completedFuture(response));
        call.then(asked, response -> {
            if (places.size() > 1 && !response.isDone() && isTakenElsewhere(response)) {
                store(call, places.subList(1, places.size()), ask, storeHere);
            } else if (response.isOutcomeUnknown()) {
                call.problem(OrderStore.unknownOutcome(UNAVAILABLE, place.broker() + ": " + response.body()));
            } else {
                ClusterResponse answer = ClusterResponse.of(response);
                call.answer(answer.status(), answer.type(), answer.body());
            }
        });
    }

    /** Returns whether to try another shard: this one is unreachable, busy, or does not have a new topic yet. */
    private static boolean isTakenElsewhere(ShardResponse response) {
        return response.isSilent()
                || response.isUnknown()
                || response.status() == BUSY
                || response.status() == UNAVAILABLE;
    }
}
