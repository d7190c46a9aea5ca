package io.ternmq.node.messaging;

import io.ternmq.node.Caller;
import io.ternmq.node.Cancellable;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.messaging.PriorityRanking.Candidate;
import io.ternmq.protocol.request.Callback;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * One receive from a priority topic in several shards. It leases from the candidates of a {@link PriorityRanking}. If
 * that yields nothing, it continues as a {@link ShardedReceive}, which does the waiting and reports the errors.
 * Confined to the caller's event loop.
 */
final class PriorityReceive {

    private final Caller caller;
    private final LeaseQuery query;
    private final List<ShardHandle> shards;
    private final LongSupplier clockMs;
    private final Callback<Received> callback;
    private final long deadlineMs;
    private final PriorityRanking ranking;

    private final List<Candidate> candidates = new ArrayList<>();
    private final List<Cancellable> calls = new ArrayList<>();

    /** Whether the receive is cancelled, complete, or continued by a {@link ShardedReceive}. */
    private boolean isEnded;

    /** See {@link PriorityRanking} for the parameters. */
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
        this.clockMs = clockMs;
        this.callback = callback;
        this.deadlineMs = clockMs.getAsLong() + receive.waitMs();
        this.ranking = new PriorityRanking(caller, query, shards, factor, turn, clockMs, this::onRanked);
    }

    void start() {
        ranking.start();
    }

    void cancel() {
        isEnded = true;
        ranking.cancel();
        List.copyOf(calls).forEach(Cancellable::cancel);
        calls.clear();
    }

    private void onRanked(List<Candidate> ranked) {
        candidates.addAll(ranked);
        leaseNext();
    }

    private void leaseNext() {
        if (isEnded) {
            return;
        }
        if (candidates.isEmpty()) {
            continueWithoutPriorities();
            return;
        }
        Candidate next = candidates.remove(0);
        var request = new LeaseMessages(query, 0, next.queueId() == Receive.ANY_QUEUE ? null : next.queueId());
        calls.add(next.shard().call(caller, request, Callback.<Received>of(this::onLeased, rejection -> {
            candidates.removeIf(other -> other.shard().equals(next.shard()));
            leaseNext();
        })));
    }

    private void onLeased(Received received) {
        if (received.deliveries().isEmpty()) {
            leaseNext();
        } else {
            isEnded = true;
            calls.clear();
            callback.onSuccess(received);
        }
    }

    private void continueWithoutPriorities() {
        cancel();
        // A receive waits for its first shard alone, so that must not be a slow one.
        List<ShardHandle> ordered =
                shards.stream().sorted(Comparator.comparing(ranking::isSilent)).toList();
        var rest = new ShardedReceive(caller, query, deadlineMs, ordered, clockMs, callback);
        calls.add(rest::cancel);
        rest.start();
    }
}
