package io.ternmq.node.messaging;

import io.ternmq.node.Caller;
import io.ternmq.node.Cancellable;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.rpc.RpcServer;
import io.ternmq.protocol.attribute.Priority;
import io.ternmq.protocol.request.Callback;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * One receive from a priority topic in several shards. It asks all shards which priorities they could deliver, and
 * leases the highest. If that yields nothing, it continues as a {@link ShardedReceive}, which does the waiting and
 * reports the errors. Confined to the caller's event loop.
 */
final class PriorityReceive {

    /** How long a shard that has not responded may delay the others. */
    static final long RESPONSE_MS_MAX = 200;

    private static final long TICK_MS = 50;

    /** Limits the leases that return nothing, because of a filter, a rate limit or a competing consumer. */
    private static final int LEASES_MAX = 16;

    private final Caller caller;
    private final LeaseQuery query;
    private final List<ShardHandle> shards;
    private final LongSupplier clockMs;
    private final Callback<Received> callback;
    private final int factor;
    private final long turn;
    private final long startMs;
    private final long deadlineMs;

    private final Set<ShardHandle> silent;
    private final List<Candidate> candidates = new ArrayList<>();
    private final List<Cancellable> calls = new ArrayList<>();

    private State state = State.ASKING;
    private int leaseCount;

    private enum State {
        ASKING,
        LEASING,
        /** Cancelled, or continued by a {@link ShardedReceive}. */
        ENDED
    }

    /** A priority of which a shard has a deliverable message. */
    private record Candidate(ShardHandle shard, int queueId) {}

    /**
     * @param shards of two with the same priority, the earlier one is preferred
     * @param factor the group's {@link Priority#FACTOR}
     * @param turn counts the group's receives from the topic
     */
    PriorityReceive(
            Caller caller,
            Receive receive,
            List<ShardHandle> shards,
            int factor,
            int turn,
            LongSupplier clockMs,
            Callback<Received> callback) {
        this.caller = caller;
        this.query = receive.toQuery();
        this.shards = shards;
        this.factor = factor;
        this.turn = Integer.toUnsignedLong(turn);
        this.clockMs = clockMs;
        this.callback = callback;
        this.startMs = clockMs.getAsLong();
        this.deadlineMs = startMs + receive.waitMs();
        this.silent = shards.stream()
                .filter(shard -> shard.state() != ShardHandle.State.LEADERLESS)
                .collect(Collectors.toCollection(HashSet::new));
    }

    void start() {
        if (silent.isEmpty()) {
            continueWithoutPriorities();
            return;
        }
        caller.callerLoop().later(TICK_MS, this::tick);
        for (ShardHandle shard : List.copyOf(silent)) {
            if (state == State.ASKING) {
                ask(shard);
            }
        }
    }

    void cancel() {
        state = State.ENDED;
        cancelCalls();
    }

    private void cancelCalls() {
        List.copyOf(calls).forEach(Cancellable::cancel);
        calls.clear();
    }

    private void ask(ShardHandle shard) {
        calls.add(shard.call(
                caller,
                new FindDeliverableQueues(query),
                Callback.<FindDeliverableQueues.Found>of(found -> onResponse(shard, found.queueIds()), rejection -> {
                    // A leader of an earlier version would never be chosen while another shard has messages.
                    if (state == State.ASKING && RpcServer.isUnknownRequest(rejection)) {
                        silent.clear();
                        continueWithoutPriorities();
                    } else {
                        onResponse(shard, List.of());
                    }
                })));
    }

    private void onResponse(ShardHandle shard, List<Integer> queueIds) {
        if (state == State.ASKING) {
            silent.remove(shard);
            queueIds.forEach(queueId -> candidates.add(new Candidate(shard, queueId)));
            if (silent.isEmpty()) {
                beginLeasing();
            }
        }
    }

    private void tick() {
        if (state != State.ASKING) {
            return;
        }
        if (Math.abs(clockMs.getAsLong() - startMs) >= RESPONSE_MS_MAX) { // the clock may have been set back
            beginLeasing();
        } else {
            caller.callerLoop().later(TICK_MS, this::tick);
        }
    }

    private void beginLeasing() {
        state = State.LEASING;
        cancelCalls();
        long priorityTurns = turn * factor / Priority.FACTOR_MAX;
        if ((turn + 1) * factor / Priority.FACTOR_MAX > priorityTurns) {
            candidates.sort(Comparator.comparingInt(Candidate::queueId)
                    .reversed()
                    .thenComparingInt(candidate -> shards.indexOf(candidate.shard)));
        } else if (!candidates.isEmpty()) {
            candidates.sort(Comparator.comparingInt(Candidate::queueId)
                    .thenComparingInt(candidate -> candidate.shard.number()));
            Collections.rotate(candidates, -Math.floorMod(turn - priorityTurns, candidates.size()));
        }
        leaseNext();
    }

    private void leaseNext() {
        if (state != State.LEASING) {
            return;
        }
        if (candidates.isEmpty() || leaseCount++ == LEASES_MAX) {
            continueWithoutPriorities();
            return;
        }
        Candidate next = candidates.remove(0);
        // A shard fills a batch with its lower priorities, which is right only if no other shard has a message.
        boolean isOnlyShard = candidates.stream().allMatch(other -> other.shard.equals(next.shard));
        if (isOnlyShard) {
            candidates.clear();
        }
        var request = new LeaseMessages(query, 0, isOnlyShard ? null : next.queueId);
        calls.add(next.shard.call(caller, request, Callback.<Received>of(this::onLeased, rejection -> {
            candidates.removeIf(other -> other.shard.equals(next.shard));
            leaseNext();
        })));
    }

    private void onLeased(Received received) {
        if (received.deliveries().isEmpty()) {
            leaseNext();
        } else {
            state = State.ENDED;
            calls.clear();
            callback.onSuccess(received);
        }
    }

    private void continueWithoutPriorities() {
        cancel();
        // A receive waits for its first shard alone, so that must not be a slow one.
        List<ShardHandle> ordered =
                shards.stream().sorted(Comparator.comparing(silent::contains)).toList();
        var rest = new ShardedReceive(caller, query, deadlineMs, ordered, clockMs, callback);
        calls.add(rest::cancel);
        rest.start();
    }
}
