package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.protocol.partition.ParkedKey;
import io.ternmq.protocol.partition.ParkedKeys;
import io.ternmq.protocol.partition.Unfinished;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** Moves messages between a partition's window and its {@link ParkedKeys}. Owned by a {@link PartitionCursor}. */
record WindowParking(SortedMap<Long, UnackedMessage> window, ParkedKeys parked) {

    /** Parks the keys with many undelivered messages, and returns whether there were any. */
    boolean park() {
        Map<Long, List<UnackedMessage>> byKey = new HashMap<>();
        for (UnackedMessage each : window.values()) {
            if (each.orderingGroup == null) {
                return false; // it could be a delivered message of any key
            }
            byKey.computeIfAbsent(each.key, key -> new ArrayList<>()).add(each);
        }
        int before = window.size();
        byKey.forEach(this::park);
        return window.size() < before;
    }

    private void park(long key, List<UnackedMessage> messages) {
        int from = messages.size();
        while (from > ParkedKeys.KEPT_COUNT && isUndelivered(messages.get(from - 1))) {
            from--;
        }
        List<UnackedMessage> tail = messages.subList(from, messages.size());
        if (!tail.isEmpty()
                && parked.park(new ParkedKey(key, tail.get(0).pos, tail.get(tail.size() - 1).pos + 1, tail.size()))) {
            tail.forEach(each -> window.remove(each.pos));
        }
    }

    private static boolean isUndelivered(UnackedMessage message) {
        return message.attempts == 0 && !message.isForeign && message.route != UnackedMessage.Route.OFFERED;
    }

    /** Returns where the next messages of a key without any in the window begin, or {@link ParkedKeys#NONE}. */
    long refillOffset() {
        if (parked.isEmpty()) {
            return ParkedKeys.NONE;
        }
        Map<Long, Integer> counts = counts();
        return parked.firstOffset(key -> !counts.containsKey(key));
    }

    /**
     * Returns the rows that the caller must add to the window.
     *
     * @param rows consecutive, from the offset on; empty if its row was deleted
     */
    List<MessageRow> unpark(long from, List<MessageRow> rows, int freeCount) {
        int share = parked.share(freeCount);
        Map<Long, Integer> counts = counts();
        List<MessageRow> unparked = new ArrayList<>();
        ParkedKeys.Scan scan = parked.scan(from);
        for (MessageRow row : rows) {
            long key = Unfinished.hash(row.orderingGroup());
            if (scan.unpark(key, row.pos(), counts.getOrDefault(key, 0) < share) && !window.containsKey(row.pos())) {
                counts.merge(key, 1, Integer::sum);
                unparked.add(row);
            }
        }
        scan.end(1 + (rows.isEmpty() ? from : rows.get(rows.size() - 1).pos()));
        return unparked;
    }

    private Map<Long, Integer> counts() {
        Map<Long, Integer> counts = new HashMap<>();
        for (UnackedMessage each : window.values()) {
            if (each.orderingGroup != null && parked.count(each.key) > 0) {
                counts.merge(each.key, 1, Integer::sum);
            }
        }
        return counts;
    }
}
