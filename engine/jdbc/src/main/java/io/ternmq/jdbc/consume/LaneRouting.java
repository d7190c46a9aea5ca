package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.consume.OfferRows.Offer;
import io.ternmq.jdbc.consume.UnackedMessage.Route;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.protocol.receive.Ordering;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * One pass of routing. It reconciles each partition's in-flight window with the offers, which are the rows that
 * pass messages to lanes. It keeps no other state, so no recovery is needed after a failed write or an owner
 * change. Not thread-safe; the caller holds the lock.
 */
final class LaneRouting {

    /**
     * The maximum number of messages per partition that wait for lanes. Further messages of a canary lane go to the
     * regular consumers, so that those never stall. Those of a filter's lane stay in the window.
     */
    static final int ROUTED_MAX = PartitionCursor.UNACKED_MAX / 2;

    /**
     * Limits the bytes cached per partition for messages that wait for a regular (non-canary) consumer. Further
     * messages are evicted from memory.
     */
    private static final long WAITING_BYTES_MAX = 4 << 20;

    final List<Offer> added = new ArrayList<>();

    /** The offers to delete. Each is acknowledged or obsolete, or its lane has no consumers left. */
    final List<Offer> removed = new ArrayList<>();

    /** The offers to withdraw until their retry is due, because an offer holds a permit of its fair key. */
    final Set<Offer> nacked = new HashSet<>();

    private final Map<String, Ordering> open;
    private final Map<Integer, Map<Long, Offer>> stored = new HashMap<>();
    private final Function<MessageRow, String> filterLane;
    private final long nowMs;

    /**
     * @param open the lanes that have consumers, each with its ordering
     * @param filterLane see {@link FilterLanes#compile}
     */
    LaneRouting(Map<String, Ordering> open, Function<MessageRow, String> filterLane, List<Offer> offers, long nowMs) {
        this.open = open;
        this.filterLane = filterLane;
        this.nowMs = nowMs;
        offers.forEach(offer ->
                stored.computeIfAbsent(offer.part(), part -> new HashMap<>()).put(offer.pos(), offer));
    }

    /**
     * @param window the partition's unacknowledged messages. Get them before reading the list of canary lanes, so that
     *     a new lane is not missed
     */
    void route(PartitionCursor cursor, List<UnackedMessage> window) {
        Map<Long, Offer> offers = stored.getOrDefault(cursor.part(), new HashMap<>());
        Set<Object> earlierGroups = new HashSet<>();
        boolean isEarlierUnknown = false;
        int routed = 0;
        long waitingBytes = 0;
        for (UnackedMessage each : window) {
            if (cursor.unacked(each.pos) == null) {
                continue;
            }
            Offer offer = offers.remove(each.pos);
            if (offer != null && offer.untilMs() == LateAcks.ACKED) {
                cursor.ack(each.pos);
                removed.add(offer);
                continue;
            }
            boolean isFirstOfGroup =
                    earlierGroups.add(cursor.orderOf(each)) && !isEarlierUnknown && !cursor.isHeld(each);
            isEarlierUnknown |= each.orderingGroup == null;
            if (offer != null) {
                follow(each, offer);
            } else if (each.route == Route.OFFERED && each.isReleased && each.dueMs > nowMs) {
                each.route = Route.WAITING; // its offer is withdrawn
            } else if (!each.isForeign && each.dueMs <= nowMs) {
                decide(cursor, each, routed < ROUTED_MAX, isFirstOfGroup);
            }
            MessageRow row = each.row;
            if (each.route != Route.BASE) {
                routed++;
                each.row = each.route == Route.UNDECIDED ? row : null;
            } else if (row != null && each.lease == 0) {
                each.row = waitingBytes > WAITING_BYTES_MAX ? null : row;
                waitingBytes += row.heapBytes();
            }
        }
        offers.values().stream()
                .filter(offer -> cursor.unacked(offer.pos()) == null)
                .forEach(removed::add);
        cursor.onRouted();
    }

    private void follow(UnackedMessage message, Offer offer) {
        // a previous owner offered the message to a canary lane after a regular consumer had already received it
        if (message.lease != 0) {
            removed.add(offer);
            return;
        }
        message.route = Route.OFFERED;
        message.attempts = offer.attempt();
        if (nacked.contains(offer)) {
            message.isReleased = true;
            message.dueMs = offer.untilMs();
            removed.add(offer);
        } else if (!open.containsKey(offer.lane()) && offer.untilMs() <= nowMs) {
            removed.add(offer);
        }
    }

    private void decide(PartitionCursor cursor, UnackedMessage message, boolean hasCapacity, boolean isFirstOfGroup) {
        if (message.row != null) {
            message.filterLane = filterLane.apply(message.row);
        }
        String lane = open.containsKey(message.lane) ? message.lane : message.filterLane;
        Ordering ordering = open.get(lane);
        if (ordering == null || !hasCapacity) {
            message.route = Route.BASE;
            return;
        }
        message.lease = 0;
        boolean isOrdered =
                message.orderingGroup == null ? ordering != Ordering.NONE : ordering.covers(message.orderingGroup);
        message.route = (isOrdered && !isFirstOfGroup) || !cursor.tryOffer(message) ? Route.WAITING : Route.OFFERED;
        if (message.route == Route.OFFERED) {
            added.add(new Offer(cursor.part(), message.pos, lane, message.attempts, nowMs));
        }
    }
}
