package io.ternmq.node.messaging;

import io.ternmq.node.Caller;
import io.ternmq.node.Cancellable;
import io.ternmq.node.ShardHandle;
import io.ternmq.protocol.attribute.Priority;
import io.ternmq.protocol.request.Callback;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Asks all shards which priorities of a topic they could deliver to a group, and ranks them. Errors are left to the
 * leases that follow. Confined to the caller's event loop.
 */
final class PriorityRanking {

    /** How long a shard that has not responded may delay the others. */
    static final long RESPONSE_MS_MAX = 200;

    private static final long TICK_MS = 50;

    /** Limits the leases that return nothing, because of a filter, a rate limit or a competing consumer. */
    private static final int CANDIDATES_MAX = 16;

    private final Caller caller;
    private final LeaseQuery query;
    private final List<ShardHandle> shards;
    private final LongSupplier clockMs;
    private final Consumer<List<Candidate>> onRanked;
    private final int factor;
    private final long turn;
    private final long startMs;

    private final Set<ShardHandle> silent;
    private final List<Candidate> candidates = new ArrayList<>();
    private final List<Cancellable> calls = new ArrayList<>();

    private boolean isEnded;

    /**
     * A priority of which a shard has a deliverable message.
     *
     * @param queueId {@link Receive#ANY_QUEUE} if no other shard follows in the ranking
     */
    record Candidate(ShardHandle shard, int queueId) {}

    /**
     * @param shards of two with the same priority, the earlier one is preferred
     * @param factor the group's {@link Priority#FACTOR}
     * @param turn counts the group's receives from the topic
     * @param onRanked gets the candidates, best first; none if a shard's leader cannot rank its messages
     */
    PriorityRanking(
            Caller caller,
            LeaseQuery query,
            List<ShardHandle> shards,
            int factor,
            int turn,
            LongSupplier clockMs,
            Consumer<List<Candidate>> onRanked) {
        this.caller = caller;
        this.query = query;
        this.shards = shards;
        this.factor = factor;
        this.turn = Integer.toUnsignedLong(turn);
        this.clockMs = clockMs;
        this.onRanked = onRanked;
        this.startMs = clockMs.getAsLong();
        this.silent = shards.stream()
                .filter(shard -> shard.state() != ShardHandle.State.LEADERLESS)
                .collect(Collectors.toCollection(HashSet::new));
    }

    void start() {
        if (silent.isEmpty()) {
            finish();
            return;
        }
        caller.callerLoop().later(TICK_MS, this::tick);
        for (ShardHandle shard : List.copyOf(silent)) {
            if (!isEnded) {
                ask(shard);
            }
        }
    }

    void cancel() {
        isEnded = true;
        List.copyOf(calls).forEach(Cancellable::cancel);
        calls.clear();
    }

    /** Returns whether the shard has a leader that did not respond in time. */
    boolean isSilent(ShardHandle shard) {
        return silent.contains(shard);
    }

    private void ask(ShardHandle shard) {
        calls.add(shard.call(
                caller,
                new FindDeliverableQueues(query),
                Callback.<FindDeliverableQueues.Found>of(
                        found -> onResponse(shard, found.queueIds()), rejection -> onResponse(shard, List.of()))));
    }

    private void onResponse(ShardHandle shard, List<Integer> queueIds) {
        if (!isEnded) {
            silent.remove(shard);
            queueIds.forEach(queueId -> candidates.add(new Candidate(shard, queueId)));
            if (silent.isEmpty()) {
                finish();
            }
        }
    }

    private void tick() {
        if (isEnded) {
            return;
        }
        if (Math.abs(clockMs.getAsLong() - startMs) >= RESPONSE_MS_MAX) { // the clock may have been set back
            finish();
        } else {
            caller.callerLoop().later(TICK_MS, this::tick);
        }
    }

    private void finish() {
        cancel();
        if (!candidates.isEmpty()) {
            sort();
            mergeLastShard();
        }
        onRanked.accept(candidates.stream().limit(CANDIDATES_MAX).toList());
    }

    private void sort() {
        long priorityTurns = turn * factor / Priority.FACTOR_MAX;
        if ((turn + 1) * factor / Priority.FACTOR_MAX > priorityTurns) {
            candidates.sort(Comparator.comparingInt(Candidate::queueId)
                    .reversed()
                    .thenComparingInt(candidate -> shards.indexOf(candidate.shard)));
        } else {
            candidates.sort(Comparator.comparingInt(Candidate::queueId)
                    .thenComparingInt(candidate -> candidate.shard.number()));
            Collections.rotate(candidates, -Math.floorMod(turn - priorityTurns, candidates.size()));
        }
    }

    /** A shard fills a batch with its lower priorities, which is right only if no other shard has a message. */
    private void mergeLastShard() {
        ShardHandle last = candidates.get(candidates.size() - 1).shard;
        while (!candidates.isEmpty()
                && candidates.get(candidates.size() - 1).shard.equals(last)) {
            candidates.remove(candidates.size() - 1);
        }
        candidates.add(new Candidate(last, Receive.ANY_QUEUE));
    }
}
