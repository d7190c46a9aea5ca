package io.ternmq.broker.lease;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Bounds the open messages of all groups together, since each takes heap. A group may open more while it has fewer than are still free: one
 * group alone gets half of all, two get a third each. So whatever a group does, there is room for the others. Shard thread only.
 */
final class OpenMessageLimit {
    /** Those who found no room are asked again once so many messages are done, or none of their group is left. */
    private static final int WAKE_COUNT = 256;

    /** The heap estimate of one open message. */
    static final int MESSAGE_BYTES = 250;

    private final int countMax;
    private final Map<String, OfGroup> groups = new HashMap<>();
    private int count;
    private long budgetCountMax = Long.MAX_VALUE;

    /** @param countMax how many messages may be open at once */
    OpenMessageLimit(int countMax) {
        this.countMax = countMax;
    }

    int countMax() {
        return countMax;
    }

    /** @return the open messages of all groups */
    int count() {
        return count;
    }

    /** Lowers the limit to what the memory budget has left, until the next call. */
    void limitBy(long availableBytes) {
        budgetCountMax = count + availableBytes / MESSAGE_BYTES;
    }

    OfGroup of(String group) {
        return groups.computeIfAbsent(group, name -> new OfGroup());
    }

    /** The group takes nothing by lease any more. */
    void forget(String group) {
        groups.remove(group);
    }

    /** The open messages of one group. */
    final class OfGroup {
        private final Set<TopicLeases> refused = new LinkedHashSet<>();
        private int ownCount;
        private int closedSinceRefusal;

        /** @return whether one more may be opened; where not, those who wait for messages of the topic are asked again later */
        boolean hasRoom(TopicLeases topic) {
            if (ownCount < Math.min(countMax, budgetCountMax) - count) {
                return true;
            }
            refused.add(topic);
            return false;
        }

        void opened() {
            ownCount++;
            count++;
        }

        void closed(int closedCount) {
            ownCount -= closedCount;
            count -= closedCount;
            closedSinceRefusal += closedCount;
            if (!refused.isEmpty() && (closedSinceRefusal >= WAKE_COUNT || ownCount == 0)) {
                List<TopicLeases> toWake = List.copyOf(refused);
                refused.clear();
                closedSinceRefusal = 0;
                toWake.forEach(TopicLeases::hasNews);
            }
        }
    }
}
