package io.ternmq.shard.state;

import io.ternmq.protocol.limit.Owner;
import java.util.HashMap;
import java.util.Map;

/**
 * The subscriptions that the shard could not store yet, because its mailbox, table, memory or disk was full. They hold
 * their topics as stored ones do, but only until this leader stops. Thread-safe.
 */
public final class PendingSubscriptions {
    private static final int COUNT_MAX = 4_096;

    private final Map<GroupAndTopic, Owner> owners = new HashMap<>();

    public record GroupAndTopic(String group, String topic) {}

    /** Beyond the limit, a group holds the topic only from its first commit. */
    public synchronized void add(Owner owner, String group, String topic) {
        if (owners.size() < COUNT_MAX) {
            owners.putIfAbsent(new GroupAndTopic(group, topic), owner);
        }
    }

    public synchronized boolean contains(String group, String topic) {
        return owners.containsKey(new GroupAndTopic(group, topic));
    }

    /** Returns a copy, with the owner that each row is charged to. */
    public synchronized Map<GroupAndTopic, Owner> all() {
        return Map.copyOf(owners);
    }

    public synchronized void remove(String group, String topic) {
        owners.remove(new GroupAndTopic(group, topic));
    }

    synchronized void removeGroup(String group) {
        owners.keySet().removeIf(each -> each.group.equals(group));
    }
}
