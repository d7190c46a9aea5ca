package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.broker.send.DuplicateLookup;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.ShardRouter;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.OtherBroker;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.OtherShardOriginal;
import io.ternmq.shard.record.MessageId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Extends one shard's deduplication to the whole topic. A message stays in the partition that it was sent to, because
 * the server cannot tell whether a client chose that partition to keep an order.
 *
 * <p>The shard reserves the ids, asks the topic's other shards for them, submits the write and ends the reservation.
 * Of two shards that receive the same id, at least one therefore sees the other's reservation or write. A shard that
 * sees a reservation ends its own, and tries again after a random pause. Reservations need not be durable: a write that
 * a former leader had not committed is never committed after the next leader has answered a read. Thread-safe.
 */
final class ShardDuplicates implements DuplicateLookup {

    /** A round of lookups takes no further write once it has this many ids. */
    private static final int ROUND_IDS_MAX = 16_384;

    private static final int ATTEMPTS_MAX = 100;
    private static final int PAUSE_MS_MAX = 50;

    /** The heap estimate of a waiting write, and of each of its ids. */
    private static final int ENTRY_BYTES = 128;

    private final LocalShard shard;
    private final Node node;
    private final ShardRouter router;
    private final Map<MessageId, Integer> reserved = new ConcurrentHashMap<>();
    private final Map<QueueKey, LookupQueue> queues = new ConcurrentHashMap<>();

    private record QueueKey(LoopReplies loop, String topic) {}

    private record Write(
            Owner owner, List<MessageId> ids, long bytes, Callback<Map<MessageId, OtherShardOriginal>> callback) {}

    ShardDuplicates(LocalShard shard) {
        this.shard = shard;
        this.node = shard.node();
        this.router = node.router();
    }

    @Override
    public boolean isNeeded(Client client, Topic topic) {
        return (topic.deduplicationMs() > 0
                        && Names.isShardedTopic(topic.name())
                        && (shard.number() > 0
                                || Math.min(router.partitionMap(topic.name()).shardLimit(), router.count()) > 1))
                || (!queues.isEmpty() && queues.containsKey(new QueueKey(client.replies(), topic.name())));
    }

    boolean isAnyReserved(List<MessageId> ids) {
        return ids.stream().anyMatch(reserved::containsKey);
    }

    @Override
    public void find(
            Client client,
            String topic,
            List<MessageId> ids,
            long heldBytes,
            Callback<Map<MessageId, OtherShardOriginal>> callback) {
        long bytes = heldBytes + (ids.size() + 1L) * ENTRY_BYTES;
        Owner owner = client.owner();
        if (node.memory().tryCharge(MemoryUse.REQUESTS, owner, bytes)) {
            queues.computeIfAbsent(new QueueKey(client.replies(), topic), LookupQueue::new)
                    .add(new Write(owner, ids, bytes, callback));
        } else {
            callback.onRejected(RejectedException.overBudget(node.memory(), MemoryUse.REQUESTS, owner));
        }
    }

    /** One event loop's writes to one topic. Those that arrive during a round share the next. Confined to that loop. */
    private final class LookupQueue {

        private final QueueKey key;
        private final Queue<Write> waiting = new ArrayDeque<>();
        private final List<Write> round = new ArrayList<>();
        private List<MessageId> ids = List.of();
        private final BitSet shards = new BitSet();
        private int attempts;

        LookupQueue(QueueKey key) {
            this.key = key;
        }

        void add(Write write) {
            waiting.add(write);
            if (round.isEmpty()) {
                nextRound();
            }
        }

        private void nextRound() {
            if (waiting.isEmpty()) {
                queues.remove(key);
                return;
            }
            ids = new ArrayList<>();
            while (!waiting.isEmpty() && ids.size() < ROUND_IDS_MAX) {
                Write write = waiting.remove();
                round.add(write);
                ids.addAll(write.ids);
            }
            attempts = 0;
            shards.clear();
            shards.set(0); // knows first if the topic has gained shards
            router.partitionMap(key.topic).shards().forEach(shards::set);
            attempt();
        }

        private void attempt() {
            ids.forEach(id -> reserved.merge(id, 1, Integer::sum));
            var request = FindDuplicates.of(key.topic, ids);
            Map<String, CompletableFuture<FindDuplicates.Duplicates>> responses = new LinkedHashMap<>();
            for (int number = 0; number < router.count() && !ids.isEmpty(); number++) {
                if (number != shard.number() && shards.get(number)) {
                    responses.put(
                            router.shard(number).brokerName(),
                            node.callAsync(router.shard(number), node.internalCaller(), request));
                }
            }
            var _ = CompletableFuture.allOf(responses.values().toArray(CompletableFuture<?>[]::new))
                    .whenComplete((all, failure) -> key.loop.run(() -> {
                        if (failure == null) {
                            onResponses(responses);
                        } else {
                            reject(String.valueOf(Objects.requireNonNullElse(failure.getCause(), failure)
                                    .getMessage()));
                        }
                    }));
        }

        private void onResponses(Map<String, CompletableFuture<FindDuplicates.Duplicates>> responses) {
            Map<MessageId, OtherShardOriginal> found = new HashMap<>();
            boolean isComplete = true;
            for (var response : responses.entrySet()) {
                FindDuplicates.Duplicates duplicates = response.getValue().join();
                int asked = shards.cardinality();
                IntStream.range(0, duplicates.shardCount())
                        .filter(number -> !duplicates.unusedShards().contains(number))
                        .forEach(shards::set);
                isComplete &= !duplicates.isContended() && shards.cardinality() == asked;
                var broker = new OtherBroker(response.getKey(), duplicates.storeHost());
                for (FindDuplicates.OriginalMessage original : duplicates.originals()) {
                    MessageId id = ids.get(original.index());
                    found.put(id, new OtherShardOriginal(broker, original.toEntry(id)));
                }
            }
            if (isComplete) {
                endRound(callback -> callback.onSuccess(found));
            } else if (++attempts == ATTEMPTS_MAX) {
                reject("another shard is still checking the same ids");
            } else {
                release();
                node.internalCaller()
                        .callerLoop()
                        .later(ThreadLocalRandom.current().nextInt(PAUSE_MS_MAX), () -> key.loop.run(this::attempt));
            }
        }

        private void reject(String reason) {
            var rejection = new RejectedException(
                    ErrorCode.BUSY, "cannot check '" + key.topic + "' for duplicates, try again later: " + reason);
            endRound(callback -> callback.onRejected(rejection));
        }

        private void endRound(Consumer<Callback<Map<MessageId, OtherShardOriginal>>> completion) {
            try {
                round.forEach(write -> completion.accept(write.callback));
            } finally {
                release();
                round.forEach(write -> node.memory().release(MemoryUse.REQUESTS, write.owner, write.bytes));
                round.clear();
                nextRound();
            }
        }

        private void release() {
            ids.forEach(id -> reserved.computeIfPresent(id, (same, count) -> count == 1 ? null : count - 1));
        }
    }
}
