package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.consume.AdaptivePoll.Outcome;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.topic.Group;
import io.ternmq.protocol.receive.Ordering;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Routes each message of this process's partitions to a canary lane, to {@linkplain FilterLanes another filter's lane}
 * or to the local regular members. A message stays in its partition's in-flight window while a lane handles it, which preserves order across lanes. No SQL runs
 * unless a lane has consumers or a message names a lane. Thread-safe.
 */
final class LaneRouter {

    private final GroupTopic topic;
    private final GroupTopic.Context context;
    private final AdaptivePoll poll;
    private final Set<LaneLeases> local = ConcurrentHashMap.newKeySet();
    private final Set<RegularReceives> regular = ConcurrentHashMap.newKeySet();
    private volatile boolean hasOpenLanes;
    private volatile FilterLanes filters = FilterLanes.NONE;

    /** Confined to the session thread. */
    private Function<MessageRow, String> filterLane = filters.compile();

    LaneRouter(GroupTopic topic, GroupTopic.Context context) {
        this.topic = topic;
        this.context = context;
        this.poll = new AdaptivePoll(
                context.checkpointing(), context.time(), context.tail().pauseMax(), "routing to lanes", this::route);
    }

    boolean hasOpenLanes() {
        return hasOpenLanes;
    }

    boolean hasLane(String filter) {
        return filters.others().containsKey(filter);
    }

    /** Returns the leases for a local member of a lane. The member must close the result. */
    LaneLeases join(String lane) {
        LaneLeases leases = new LaneLeases(topic, lane, context, poll::wake, local::remove);
        local.add(leases);
        return leases;
    }

    /** Returns the receives for a local regular member. The member must close the result. */
    RegularReceives joinRegular(String filter) {
        RegularReceives receives = new RegularReceives(topic, filter, regular::remove);
        regular.add(receives);
        return receives;
    }

    /** Called after each heartbeat, with whether any canary lane has a live consumer. */
    void onHeartbeat(boolean isAnyLaneOpen, FilterLanes newFilters) {
        if (!newFilters.equals(filters)) {
            filters = newFilters;
            filterLane = newFilters.compile();
            regular.forEach(RegularReceives::onFiltersChanged);
        }
        hasOpenLanes = isAnyLaneOpen || !newFilters.others().isEmpty();
        onChange(false);
    }

    /** Called when a partition's in-flight window has changed or can take more messages. */
    void onChange(boolean hasLaneMessages) {
        if (hasLaneMessages || hasOpenLanes) {
            poll.wake();
        }
    }

    private Outcome route(Connection connection) throws SQLException {
        Map<PartitionCursor, List<UnackedMessage>> windows = topic.windowsForLanes();
        if (windows.isEmpty()) {
            return Outcome.FINISHED;
        }
        Group group = topic.group();
        Map<String, Ordering> open =
                new HashMap<>(context.processes().openLanes(connection, group.name(), topic.topic()));
        open.putAll(filters.open());
        Group current = context.topics().current(group);
        open.replaceAll((lane, ordering) -> current.ordering(ordering));
        hasOpenLanes = !open.isEmpty();
        List<Integer> parts =
                windows.keySet().stream().map(PartitionCursor::part).toList();
        List<OfferRows.Offer> offers = context.offers().of(connection, group.id(), parts);
        LaneRouting routing =
                new LaneRouting(open, filterLane, offers, context.time().nowMs());
        if (!offers.isEmpty() && topic.permits().isBorrowing()) {
            routing.nacked.addAll(context.offers().nacked(connection, group.id(), parts));
        }
        boolean isWaiting;
        synchronized (topic) {
            windows.forEach(routing::route);
            isWaiting = windows.keySet().stream().anyMatch(PartitionCursor::hasLaneMessages);
        }
        topic.serve();
        context.offers().delete(connection, group.id(), routing.removed);
        context.offers().insert(connection, group.id(), routing.added);
        if (!routing.added.isEmpty()) {
            local.forEach(LaneLeases::wake);
        }
        if (!routing.added.isEmpty() || !routing.removed.isEmpty()) {
            return Outcome.PROGRESS;
        }
        return isWaiting || hasOpenLanes ? Outcome.WAITING : Outcome.FINISHED;
    }

    void close() {
        local.forEach(LaneLeases::close);
    }
}
