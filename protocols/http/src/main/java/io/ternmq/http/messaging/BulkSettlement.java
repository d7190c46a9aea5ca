package io.ternmq.http.messaging;

import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.messaging.ReceiveResource.FailedLease;
import io.ternmq.http.messaging.ReceiveResource.SettledLeases;
import io.ternmq.node.messaging.PollingMember;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.receive.Settlement;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Settles the leases of one request, each with an outcome of its own. Only for the request's event loop. */
final class BulkSettlement {

    /** So that one request does not fill the queue of a shard or a database. */
    private static final int IN_FLIGHT_MAX = 64;

    record Item(String lease, Settlement settlement) {}

    private final HttpMessaging messaging;
    private final HttpCall call;
    private final PollingMember member;
    private final int shard;
    private final List<Item> items;
    private final Function<RejectedException, Problem> problems;
    private final Callback<SettledLeases> callback;

    /** The indexes of the items that are settled one by one. */
    private final Queue<Integer> waiting = new ArrayDeque<>();

    private final SortedMap<Integer, FailedLease> failed = new TreeMap<>();
    private int inFlightCount;

    BulkSettlement(HttpMessaging messaging, HttpCall call, PollingMember member, List<Item> items) {
        var shards = new ShardNames(messaging);
        this.messaging = messaging;
        this.call = call;
        this.member = member;
        this.shard = shards.selected(call).orElse(0);
        this.items = items;
        this.problems = rejection -> rejection.errorCode() == ErrorCode.OUTCOME_UNKNOWN
                ? ReceiveResource.unknown(rejection.detail())
                : shards.problem(rejection);
        this.callback = call.then(call::json, problems, ReceiveResource::unknown);
    }

    void start() {
        List<Integer> acks = IntStream.range(0, items.size())
                .filter(index -> items.get(index).settlement() instanceof Settlement.Acknowledged)
                .boxed()
                .toList();
        List<String> leases =
                acks.stream().map(index -> items.get(index).lease()).toList();
        messaging.acknowledgeTogether(call.client(), leases, shard, acknowledged -> {
            boolean[] isDone = new boolean[items.size()];
            acknowledged.stream().forEach(ack -> isDone[acks.get(ack)] = true);
            IntStream.range(0, items.size()).filter(index -> !isDone[index]).forEach(waiting::add);
            settleSome();
        });
    }

    private void settleSome() {
        int count = Math.min(IN_FLIGHT_MAX, waiting.size());
        if (count == 0) {
            callback.onSuccess(new SettledLeases(items.size() - failed.size(), List.copyOf(failed.values())));
        }
        inFlightCount = count;
        for (int i = 0; i < count; i++) {
            settle(waiting.remove());
        }
    }

    private void settle(int index) {
        Item item = items.get(index);
        Callback<HttpMessaging.Settled> outcome = Callback.of(
                settled -> onEnded(
                        index,
                        settled.status() == LeaseStatus.DONE
                                ? null
                                : ReceiveResource.leaseOver(settled.status() == LeaseStatus.TOO_LATE)),
                rejection -> onEnded(index, problems.apply(rejection)));
        try {
            messaging.settle(call.client(), item.lease(), shard, item.settlement(), member, outcome);
        } catch (RejectedException rejection) {
            outcome.onRejected(rejection);
        } catch (ProblemException invalid) {
            onEnded(index, invalid.problem());
        }
    }

    private void onEnded(int index, @Nullable Problem problem) {
        if (problem != null) {
            failed.put(index, new FailedLease(items.get(index).lease(), problem));
        }
        if (--inFlightCount == 0) {
            call.loop().runOnContext(_ -> settleSome());
        }
    }
}
