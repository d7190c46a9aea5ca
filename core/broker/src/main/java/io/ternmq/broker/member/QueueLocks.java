package io.ternmq.broker.member;

import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The queue locks of ordered consumers. A lock ends when it is released or expires; expiry is measured in monotonic
 * time. A lock survives the loss of its owner's connection, because the owner may still be processing messages and
 * assumes for 30 s that it holds the lock. Thread-safe.
 */
public final class QueueLocks {
    /** The default lock timeout. RocketMQ consumers renew every 20 s. */
    public static final long EXPIRY_MS = 60_000;

    /** The maximum number of locks over all groups. */
    public static final int COUNT_MAX = LimitKind.PARTITION_LOCKS.max();

    /**
     * The maximum number of owner changes per request, since each writes a record. A client that needs more repeats
     * its request.
     */
    static final int CHANGES_MAX = 1_024;

    private final Map<String, Map<LockedQueue, Holder>> groups = new HashMap<>();
    private final NanoClock clock;
    private final long expiryNs;
    private int count;

    public record LockedQueue(String topic, int queueId) {}

    public record GroupQueue(String group, LockedQueue queue) {}

    /**
     * The result of a lock request.
     *
     * @param queues the requested queues that the client now holds
     * @param acquired those that it newly acquired
     * @param full whether the lock limit was reached
     */
    public record Locked(List<LockedQueue> queues, List<LockedQueue> acquired, boolean full) {}

    private record Holder(String clientId, long renewedNs) {}

    /** @param expiryMs the timeout of a lock that is not renewed */
    public QueueLocks(NanoClock clock, long expiryMs) {
        this.clock = clock;
        this.expiryNs = TimeUnit.MILLISECONDS.toNanos(expiryMs);
    }

    /** Locks free queues and renews those the client already holds. */
    public synchronized Locked lock(String group, String clientId, List<LockedQueue> queues) {
        long nowNs = clock.nanoTime();
        List<LockedQueue> locked = new ArrayList<>(queues.size());
        List<LockedQueue> taken = new ArrayList<>();
        boolean full = false;
        Map<LockedQueue, Holder> holders = groups.computeIfAbsent(group, name -> new HashMap<>());
        for (LockedQueue queue : queues) {
            Holder holder = holders.get(queue);
            boolean isOwn = holder != null && holder.clientId.equals(clientId);
            if (!isOwn && (isHeld(holder, nowNs) || taken.size() >= CHANGES_MAX)) {
                continue;
            }
            if (holder == null && count >= COUNT_MAX) {
                full = true;
                continue;
            }
            if (!isOwn) {
                taken.add(queue);
            }
            put(holders, queue, new Holder(clientId, nowNs));
            locked.add(queue);
        }
        removeIfEmpty(group, holders);
        return new Locked(locked, taken, full);
    }

    /** Releases up to {@value #CHANGES_MAX} of the queues that the client holds, and returns them. */
    public synchronized List<LockedQueue> unlock(String group, String clientId, List<LockedQueue> queues) {
        Map<LockedQueue, Holder> holders = groups.get(group);
        if (holders == null) {
            return List.of();
        }
        List<LockedQueue> freed = new ArrayList<>();
        for (LockedQueue queue : queues) {
            Holder holder = holders.get(queue);
            if (holder != null && holder.clientId.equals(clientId) && freed.size() < CHANGES_MAX) {
                remove(holders, queue);
                freed.add(queue);
            }
        }
        removeIfEmpty(group, holders);
        return Collections.unmodifiableList(freed);
    }

    synchronized Limit.Use use() {
        return new Limit.Use(count, COUNT_MAX);
    }

    /** Restores a lock after a restart, as if it had just been renewed. */
    public synchronized void restore(GroupQueue queue, String clientId) {
        Map<LockedQueue, Holder> holders = groups.computeIfAbsent(queue.group(), name -> new HashMap<>());
        if (count < COUNT_MAX && !holders.containsKey(queue.queue())) {
            put(holders, queue.queue(), new Holder(clientId, clock.nanoTime()));
        }
        removeIfEmpty(queue.group(), holders);
    }

    /** Returns whether any member of the group holds a lock. Linear in the group's locks. */
    public synchronized boolean isHeldBy(String group) {
        Map<LockedQueue, Holder> holders = groups.get(group);
        if (holders == null) {
            return false;
        }
        long nowNs = clock.nanoTime();
        return holders.values().stream().anyMatch(holder -> isHeld(holder, nowNs));
    }

    /** Removes up to {@value #CHANGES_MAX} expired locks and returns them. */
    public synchronized List<GroupQueue> removeExpired() {
        List<GroupQueue> expired = expired(CHANGES_MAX);
        for (GroupQueue queue : expired) {
            Map<LockedQueue, Holder> holders = groups.getOrDefault(queue.group(), Map.of());
            remove(holders, queue.queue());
            removeIfEmpty(queue.group(), holders);
        }
        return expired;
    }

    public synchronized boolean hasExpired() {
        return !expired(1).isEmpty();
    }

    /** Returns the number of locks, including expired ones. */
    public synchronized int count() {
        return count;
    }

    private List<GroupQueue> expired(int countMax) {
        long nowNs = clock.nanoTime();
        List<GroupQueue> expired = new ArrayList<>();
        groups.forEach((group, holders) -> holders.forEach((queue, holder) -> {
            if (expired.size() < countMax && !isHeld(holder, nowNs)) {
                expired.add(new GroupQueue(group, queue));
            }
        }));
        return expired;
    }

    private void put(Map<LockedQueue, Holder> holders, LockedQueue queue, Holder holder) {
        if (holders.put(queue, holder) == null) {
            count++;
        }
    }

    private void remove(Map<LockedQueue, Holder> holders, LockedQueue queue) {
        if (holders.remove(queue) != null) {
            count--;
        }
    }

    private void removeIfEmpty(String group, Map<LockedQueue, Holder> holders) {
        if (holders.isEmpty()) {
            groups.remove(group);
        }
    }

    private boolean isHeld(@Nullable Holder holder, long nowNs) {
        return holder != null && nowNs - holder.renewedNs < expiryNs;
    }
}
