package io.ternmq.shard.lease;

import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.protocol.limit.FairShare;
import io.ternmq.protocol.limit.SharedLimit;
import io.ternmq.protocol.window.DeliveryWindow;
import io.ternmq.protocol.window.ParkedKeys;
import io.ternmq.shard.record.InFlightMessage;
import io.ternmq.shard.record.ParkedLeaseState;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.agrona.collections.Object2IntHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the in-flight messages of all groups, because each uses heap. A group may receive more only while its own
 * count is below the remaining capacity: one group gets at most half, two get a third each. No group can therefore
 * starve the others. Many abandoned groups together can, so a {@linkplain SharedLimit#reserveOf reserve} beyond the
 * limit is shared in the same way, but by topic. Shard thread only.
 */
final class InFlightLimit {
    /**
     * Requests blocked by the limit are retried once this many messages have left the in-flight state, or once their
     * group has no message in flight.
     */
    private static final int WAKE_COUNT = 256;

    /** The estimated heap size of one in-flight message. */
    static final int MESSAGE_BYTES = 250;

    /** The estimated heap size of one parked key, with its stored entries. */
    static final int PARKED_KEY_BYTES = 600;

    private static final int READ_AHEAD_MIN = 32;

    /** A queue may park so many keys whatever the others have. */
    private static final int QUEUE_KEYS_MIN = 1_024;

    /** All queues together may park one key for so many messages of the limit. */
    private static final int MESSAGES_PER_KEY = 4;

    /** A checkpoint holds all keys of a group in one slice. */
    private static final int SHARD_KEYS_MAX = 250_000;

    private final Map<String, GroupQuota> groups = new HashMap<>();
    private final Object2IntHashMap<String> countByTopic = new Object2IntHashMap<>(0);
    private final Limits limits;
    private volatile int countMax;
    private final int queueKeysMax;
    private int count;
    private int keyCount;
    private long budgetCountMax = Long.MAX_VALUE;

    /** The group with the most messages in flight, as of the latest delivery. */
    private @Nullable GroupQuota largest;

    InFlightLimit(int countMax, int recordBytesMax, Limits limits) {
        // One record must be able to list and close all messages of a queue, and a range and a stuck one for each key.
        int messageBytes = InFlightMessage.BYTES + 2 * Long.BYTES;
        int fittingCount = (recordBytesMax - (QueueLeases.IN_FLIGHT_MAX + DeliveryWindow.OVERDRAFT_MAX) * messageBytes)
                / (ParkedLeaseState.ENTRIES_PER_KEY * InFlightMessage.BYTES + messageBytes);
        this.queueKeysMax = Math.max(QUEUE_KEYS_MIN, Math.min(ParkedKeys.KEYS_MAX, fittingCount));
        this.countMax = countMax;
        this.limits = limits;
        limits.get(LimitKind.GROUP_OPEN_MESSAGES).measure(this::use);
    }

    private Limit.Use use() {
        GroupQuota quota = largest;
        return quota == null || quota.groupCount == 0
                ? new Limit.Use(0, countMax / 2)
                : new Limit.Use(
                        quota.groupCount, quota.groupCount + Math.max(0, quota.sharedCapacity()), List.of(quota.group));
    }

    int countMax() {
        return countMax;
    }

    /** Sets the limit. Thread-safe. A group that is already paused resumes only after it acknowledges messages. */
    void setCountMax(int newCountMax) {
        countMax = newCountMax;
    }

    /** Returns the limit together with its reserve. */
    long countMaxWithReserve() {
        return countMax + SharedLimit.reserveOf(countMax);
    }

    /** The memory budget must have room for the reserve too. */
    private long effectiveMax() {
        return Math.min(countMax, budgetCountMax - SharedLimit.reserveOf(budgetCountMax));
    }

    int count() {
        return count;
    }

    /** Returns the number of parked keys. */
    int keyCount() {
        return keyCount;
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
        private int groupKeyCount;
        private int closedSinceWake;

        private GroupQuota(String group) {
            this.group = group;
        }

        /**
         * Returns whether one more message may be in flight; if not, the topic's waiting requests are retried later.
         */
        boolean hasCapacity(TopicLeases topic) {
            if (capacity(topic) > 0) {
                return true;
            }
            blocked.add(topic);
            limits.hit(LimitKind.GROUP_OPEN_MESSAGES, group);
            return false;
        }

        /** Returns how many more of the topic's messages the group may have in flight. */
        long capacity(TopicLeases topic) {
            long max = effectiveMax();
            long spare = SharedLimit.reserveOf(max) - Math.max(0, count - max);
            int owned = Math.max(groupCount, countByTopic.getValue(topic.name()));
            return Math.max(sharedCapacity(), (spare - owned + 1) / 2);
        }

        /**
         * Returns the capacity without the reserve. This is half the difference between the remaining capacity and the
         * group's count, because each new message both uses up capacity and adds to the count.
         */
        private long sharedCapacity() {
            return (effectiveMax() - count - groupCount + 1) / 2;
        }

        /**
         * Returns how many more messages a fair group may plan for in each of its queues. All groups together read ahead
         * into only half of the limit, because a group whose consumers stop keeps what it has read.
         */
        long readAheadCapacity(TopicLeases topic) {
            int queueCount = Math.max(1, topic.queueCount());
            long spare = effectiveMax() / 2 - count;
            return Math.min(
                    (capacity(topic) + queueCount - 1) / queueCount, Math.max(READ_AHEAD_MIN, spare / queueCount));
        }

        /** Returns how many keys a queue that has so many may park in all. The largest group stops first. */
        int keysMax(int ownCount) {
            long free = Math.min(SHARD_KEYS_MAX, effectiveMax() / MESSAGES_PER_KEY) - keyCount;
            long allowed = FairShare.isExceeded(groupKeyCount, free) ? ownCount : ownCount + free;
            return (int) Math.max(QUEUE_KEYS_MIN, Math.min(queueKeysMax, allowed));
        }

        /** Returns how many stuck messages a queue may have beyond its own limit. */
        int stuckMax() {
            return queueKeysMax;
        }

        void addKeys(int addedCount) {
            groupKeyCount += addedCount;
            keyCount += addedCount;
        }

        /** Reports that one of the group's partitions has reached its own limit. */
        void onPartitionFull() {
            limits.hit(LimitKind.PARTITION_OPEN_MESSAGES, group);
        }

        private void add(TopicLeases topic, int addedCount) {
            groupCount += addedCount;
            count += addedCount;
            int topicCount = countByTopic.getValue(topic.name()) + addedCount;
            if (topicCount == 0) {
                countByTopic.removeKey(topic.name());
            } else {
                countByTopic.put(topic.name(), topicCount);
            }
        }

        void opened(TopicLeases topic, int openedCount) {
            add(topic, openedCount);
            if (largest == null || groupCount > largest.groupCount) {
                largest = this;
            }
        }

        void closed(TopicLeases topic, int closedCount) {
            add(topic, -closedCount);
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
