package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.consume.OfferRows.Offer;
import io.ternmq.jdbc.consume.UnackedMessage.Route;
import io.ternmq.jdbc.message.MessageRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One pass that reconciles the partitions' in-flight windows with their stored offers. It keeps no other state, so no
 * recovery is needed after a failed write or an owner change. Not thread-safe; the caller holds the lock.
 */
final class LaneRouting {

    /**
     * The maximum number of messages per partition that wait for lanes. Further ones go to the base, so that it never
     * stalls.
     */
    static final int ROUTED_MAX = PartitionCursor.UNACKED_MAX / 2;

    /**
     * The maximum bytes per partition that are cached for messages waiting for a consumer without a lane. Further
     * messages are evicted from memory.
     */
    private static final long WAITING_BYTES_MAX = 4 << 20;

    final List<Offer> added = new ArrayList<>();

    /** The offers to delete: those that are acknowledged or obsolete, or whose lane has closed. */
    final List<Offer> removed = new ArrayList<>();

    private final Map<String, Boolean> open;
    private final Map<Integer, Map<Long, Offer>> stored = new HashMap<>();
    private final long nowMs;

    /** @param open for each open lane, whether it is consumed in order */
    LaneRouting(Map<String, Boolean> open, List<Offer> offers, long nowMs) {
        this.open = open;
        this.nowMs = nowMs;
        offers.forEach(offer ->
                stored.computeIfAbsent(offer.part(), part -> new HashMap<>()).put(offer.pos(), offer));
    }

    /**
     * @param window the cursor's unacknowledged messages; must be obtained before the open lanes are read, so that no
     *     newly opened lane is missed
     */
    void route(PartitionCursor cursor, List<UnackedMessage> window) {
        Map<Long, Offer> offers = stored.getOrDefault(cursor.part(), new HashMap<>());
        Set<String> earlierGroups = new HashSet<>();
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
            boolean isFirstOfGroup = earlierGroups.add(each.orderingGroup) && !isEarlierUnknown;
            isEarlierUnknown |= each.orderingGroup == null;
            if (offer != null) {
                follow(each, offer);
            } else if (!each.lane.isEmpty() && !each.isForeign && each.dueMs <= nowMs) {
                decide(cursor.part(), each, routed < ROUTED_MAX, isFirstOfGroup);
            }
            MessageRow row = each.row;
            if (each.route != Route.BASE) {
                routed++;
                each.row = each.route == Route.UNDECIDED ? row : null;
            } else if (row != null && each.lease == 0) {
                each.row = waitingBytes > WAITING_BYTES_MAX ? null : row;
                waitingBytes += row.body().length;
            }
        }
        offers.values().stream()
                .filter(offer -> cursor.unacked(offer.pos()) == null)
                .forEach(removed::add);
        cursor.onRouted();
    }

    private void follow(UnackedMessage message, Offer offer) {
        if (message.lease != 0) { // a previous owner offered the message after the base had already received it
            removed.add(offer);
            return;
        }
        message.route = Route.OFFERED;
        message.attempts = offer.attempt();
        if (!open.containsKey(offer.lane()) && offer.untilMs() <= nowMs) {
            removed.add(offer);
        }
    }

    private void decide(int part, UnackedMessage message, boolean hasCapacity, boolean isFirstOfGroup) {
        Boolean isOrdered = open.get(message.lane);
        if (isOrdered == null || !hasCapacity) {
            message.route = Route.BASE;
            return;
        }
        message.lease = 0;
        message.route = isOrdered && !isFirstOfGroup ? Route.WAITING : Route.OFFERED;
        if (message.route == Route.OFFERED) {
            added.add(new Offer(part, message.pos, message.lane, message.attempts, nowMs));
        }
    }
}
