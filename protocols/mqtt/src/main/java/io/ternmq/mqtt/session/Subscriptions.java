package io.ternmq.mqtt.session;

import io.ternmq.mqtt.topic.FilterTree;
import io.ternmq.mqtt.topic.SharedFilter;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The subscriptions of all sessions, with memory accounting. The subscriptions of persistent sessions are charged as
 * stored metadata, because they survive a restart. Event loop only.
 */
final class Subscriptions {
    private static final int SUBSCRIPTION_BYTES = 200;

    /** The heap estimate of a shared subscription's group member and its waiting receive. */
    private static final int SHARED_BYTES = 1_500;

    private final Kind persistent;
    private final Kind transitory;
    private final Map<String, Integer> sharedCounts = new HashMap<>();
    private final Map<String, SharedFilter> sharedFilters = new HashMap<>();
    private final Map<String, Integer> sharedCountsByFirstLevel = new HashMap<>();
    private long count;

    private static final class Kind {
        private final FilterTree<Subscriber> tree = new FilterTree<>();
        private final Charge charge;
        private long subscriptionBytes;

        Kind(Charge charge) {
            this.charge = charge;
        }

        void changed(long bytes) {
            subscriptionBytes += bytes;
            charge.resize(subscriptionBytes + tree.heapBytes());
        }
    }

    Subscriptions(MemoryAccount memory) {
        this.persistent = new Kind(memory.newCharge(MemoryUse.METADATA));
        this.transitory = new Kind(memory.newCharge(MemoryUse.SUBSCRIPTIONS));
    }

    static MemoryUse useOf(MqttSession session) {
        return session.isPersistent() ? MemoryUse.METADATA : MemoryUse.SUBSCRIPTIONS;
    }

    /** Returns an upper bound of the memory charged for adding the subscription. */
    static long heapBytesMax(Subscriber subscriber) {
        return ownBytes(subscriber) + FilterTree.heapBytesMax(subscriber.filter());
    }

    private static long ownBytes(Subscriber subscriber) {
        long textBytes = (long) Character.BYTES * subscriber.options().filter().length();
        return SUBSCRIPTION_BYTES
                + textBytes
                + (subscriber.isShared() ? SHARED_BYTES + FilterTree.heapBytesMax(subscriber.filter()) : 0);
    }

    void add(Subscriber subscriber) {
        Kind kind = kindOf(subscriber);
        if (subscriber.isShared()) {
            sharedCounts.merge(groupOf(subscriber), 1, Integer::sum);
            sharedFilters.putIfAbsent(
                    groupOf(subscriber), SharedFilter.of(subscriber.options().filter()));
            sharedCountsByFirstLevel.merge(firstLevelOf(subscriber), 1, Integer::sum);
        } else {
            kind.tree.add(subscriber.filter(), subscriber);
        }
        count++;
        kind.changed(ownBytes(subscriber));
    }

    void remove(Subscriber subscriber) {
        Kind kind = kindOf(subscriber);
        if (subscriber.isShared()) {
            if (sharedCounts.computeIfPresent(groupOf(subscriber), (group, count) -> count == 1 ? null : count - 1)
                    == null) {
                sharedFilters.remove(groupOf(subscriber));
            }
            sharedCountsByFirstLevel.computeIfPresent(
                    firstLevelOf(subscriber), (topic, members) -> members == 1 ? null : members - 1);
        } else {
            kind.tree.remove(subscriber.filter(), subscriber);
        }
        count--;
        kind.changed(-ownBytes(subscriber));
    }

    long count() {
        return count;
    }

    long sharedCount() {
        return sharedCounts.values().stream().mapToLong(Integer::longValue).sum();
    }

    /** Returns whether any session, connected or not, has a shared subscription of the group. */
    boolean hasMembers(String group) {
        return sharedCounts.containsKey(group);
    }

    /** Returns the filter of each group that {@link #hasMembers}. */
    Collection<SharedFilter> sharedFilters() {
        return sharedFilters.values();
    }

    /** Returns whether a shared subscription has a filter whose first level is this topic's name. */
    boolean hasSharedOn(String topic) {
        return sharedCountsByFirstLevel.containsKey(topic);
    }

    private static String firstLevelOf(Subscriber subscriber) {
        return Objects.requireNonNullElse(subscriber.filter().brokerTopic(), "");
    }

    /** Passes each matching non-shared subscription to the consumer. */
    void match(String topic, Consumer<Subscriber> found) {
        persistent.tree.match(topic, found);
        transitory.tree.match(topic, found);
    }

    private Kind kindOf(Subscriber subscriber) {
        return subscriber.session().isPersistent() ? persistent : transitory;
    }

    private static String groupOf(Subscriber subscriber) {
        return SharedFilter.of(subscriber.options().filter()).group();
    }
}
