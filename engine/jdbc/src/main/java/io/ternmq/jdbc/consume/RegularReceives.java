package io.ternmq.jdbc.consume;

import io.ternmq.engine.GroupMember.LeaseRequest;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.protocol.receive.Ordering;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Directs the receives of a member outside any canary lane: to {@linkplain FilterLanes its filter's lane} while there is
 * one, and otherwise to this process's partitions. Thread-safe.
 */
@SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
final class RegularReceives implements MemberReceives {

    private final GroupTopic topic;
    private final String filter;
    private final LaneLeases lane;
    private final Consumer<RegularReceives> onClosed;

    /** Each with whether it waits in the lane. */
    private final Map<CompletableFuture<List<LeasedMessage>>, Boolean> pending = new ConcurrentHashMap<>();

    RegularReceives(GroupTopic topic, String filter, Consumer<RegularReceives> onClosed) {
        this.topic = topic;
        this.filter = filter;
        this.lane = topic.lanes().join(FilterLanes.name(filter));
        this.onClosed = onClosed;
    }

    @Override
    public CompletableFuture<List<LeasedMessage>> receive(
            LeaseRequest request, Predicate<MessageRow> wanted, Ordering ordering) {
        boolean isInLane = topic.lanes().hasLane(filter);
        CompletableFuture<List<LeasedMessage>> result =
                isInLane ? lane.receive(request, wanted, ordering) : topic.receive(request, wanted, ordering);
        if (!result.isDone()) {
            pending.put(result, isInLane);
            var _ = result.whenComplete((messages, failure) -> pending.remove(result));
            endIfMisdirected(result, isInLane);
        }
        return result;
    }

    void onFiltersChanged() {
        pending.forEach(this::endIfMisdirected);
    }

    private void endIfMisdirected(CompletableFuture<List<LeasedMessage>> receive, boolean isInLane) {
        if (isInLane != topic.lanes().hasLane(filter)) {
            receive.complete(List.of());
        }
    }

    @Override
    public void close() {
        lane.close();
        onClosed.accept(this);
    }
}
