package io.ternmq.broker.lease;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Bounds the in-flight messages of all groups, because each uses heap. A group may receive more only while its own
 * count is below the remaining capacity: one group gets at most half, two get a third each. No group can therefore
 * starve the others. Shard thread only.
 */
final class OpenMessageLimit {
    /** Blocked requests are retried after this many messages are closed, or when their group has none in flight. */
    private static final int WAKE_COUNT = 256;

    /** The estimated heap size of one in-flight message. */
    static final int MESSAGE_BYTES = 250;

    private final int countMax;
    private final Map<String, OfGroup> groups = new HashMap<>();
    private int count;
    private long budgetCountMax = Long.MAX_VALUE;

    OpenMessageLimit(int countMax) {
        this.countMax = countMax;
    }

    int countMax() {
        return countMax;
    }

    int count() {
        return count;
    }

    /** Lowers the limit to what the memory budget allows, until the next call. */
    void limitBy(long availableBytes) {
        budgetCountMax = count + availableBytes / MESSAGE_BYTES;
    }

    OfGroup of(String group) {
        return groups.computeIfAbsent(group, name -> new OfGroup());
    }

    /** Removes a group that no longer consumes by lease. */
    void forget(String group) {
        groups.remove(group);
    }

    /** The in-flight count of one group. */
    final class OfGroup {
        private final Set<TopicLeases> refused = new LinkedHashSet<>();
        private int ownCount;
        private int closedSinceRefusal;

        /**
         * Returns whether one more message may be in flight; if not, the topic's waiting requests are retried later.
         */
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
