package io.ternmq.shard.lease;

import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the in-flight messages of all groups, because each uses heap. A group may receive more only while its own
 * count is below the remaining capacity: one group gets at most half, two get a third each. No group can therefore
 * starve the others. Shard thread only.
 */
final class InFlightLimit {
    /**
     * Requests blocked by the limit are retried once this many messages have left the in-flight state, or once their
     * group has no message in flight.
     */
    private static final int WAKE_COUNT = 256;

    /** The estimated heap size of one in-flight message. */
    static final int MESSAGE_BYTES = 250;

    private static final int READ_AHEAD_MIN = 32;

    private final Map<String, GroupQuota> groups = new HashMap<>();
    private final Limits limits;
    private volatile int countMax;
    private int count;
    private long budgetCountMax = Long.MAX_VALUE;

    /** The group with the most messages in flight, as of the latest delivery. */
    private @Nullable GroupQuota largest;

    InFlightLimit(int countMax, Limits limits) {
        this.countMax = countMax;
        this.limits = limits;
        limits.get(LimitKind.GROUP_OPEN_MESSAGES).measure(this::use);
    }

    private Limit.Use use() {
        GroupQuota quota = largest;
        return quota == null || quota.groupCount == 0
                ? new Limit.Use(0, countMax / 2)
                : new Limit.Use(
                        quota.groupCount, quota.groupCount + Math.max(0, quota.capacity()), List.of(quota.group));
    }

    int countMax() {
        return countMax;
    }

    /** Sets the limit. Thread-safe. A group that is already paused resumes only after it acknowledges messages. */
    void setCountMax(int newCountMax) {
        countMax = newCountMax;
    }

    int count() {
        return count;
    }

    /** Lowers the limit to what the memory budget allows, until the next call. */
    void limitBy(long availableBytes) {
        budgetCountMax = count + availableBytes / MESSAGE_BYTES;
    }

    GroupQuota of(String group) {
        return groups.computeIfAbsent(group, GroupQuota::new);
    }

    /** Removes a group that no longer consumes by lease. */
    void remove(String group) {
        groups.remove(group);
    }

    /** The in-flight count of one group. */
    final class GroupQuota {
        private final Set<TopicLeases> blocked = new LinkedHashSet<>();
        private final String group;
        private int groupCount;
        private int closedSinceWake;

        private GroupQuota(String group) {
            this.group = group;
        }

        /**
         * Returns whether one more message may be in flight; if not, the topic's waiting requests are retried later.
         */
        boolean hasCapacity(TopicLeases topic) {
            if (capacity() > 0) {
                return true;
            }
            blocked.add(topic);
            limits.hit(LimitKind.GROUP_OPEN_MESSAGES, group);
            return false;
        }

        /**
         * Returns how many more messages the group may have in flight. This is half the difference between the
         * remaining capacity and the group's count, because each new message both uses up capacity and adds to the
         * count.
         */
        long capacity() {
            return (Math.min(countMax, budgetCountMax) - count - groupCount + 1) / 2;
        }

        /**
         * Returns how many more messages a fair group may plan for in each of its queues. All groups together read ahead
         * into only half of the limit, because a group whose consumers stop keeps what it has read.
         */
        long readAheadCapacity(int queueCount) {
            long spare = Math.min(countMax, budgetCountMax) / 2 - count;
            return Math.min((capacity() + queueCount - 1) / queueCount, Math.max(READ_AHEAD_MIN, spare / queueCount));
        }

        /** Reports that one of the group's partitions has reached its own limit. */
        void onPartitionFull() {
            limits.hit(LimitKind.PARTITION_OPEN_MESSAGES, group);
        }

        void opened(int openedCount) {
            groupCount += openedCount;
            count += openedCount;
            if (largest == null || groupCount > largest.groupCount) {
                largest = this;
            }
        }

        void closed(int closedCount) {
            groupCount -= closedCount;
            count -= closedCount;
            closedSinceWake += closedCount;
            if (!blocked.isEmpty() && (closedSinceWake >= WAKE_COUNT || groupCount == 0)) {
                List<TopicLeases> toWake = List.copyOf(blocked);
                blocked.clear();
                closedSinceWake = 0;
                toWake.forEach(TopicLeases::signal);
            }
        }
    }
}
