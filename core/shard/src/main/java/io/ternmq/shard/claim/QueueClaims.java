package io.ternmq.shard.claim;

import io.ternmq.protocol.member.Connection;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All groups' claims on a shard's queues. Any thread may look them up; only the shard thread adds and removes them.
 */
public final class QueueClaims {
    /**
     * The default lock time: three times the five-second interval at which pull clients commit offsets. They keep
     * committing even while they are busy.
     */
    public static final long LOCK_MS_DEFAULT = 15_000;

    /**
     * How long the offsets acknowledged by lease consumers are remembered. They are needed because a pull consumer
     * that owned the queue before may resume from a stale offset.
     */
    static final long ACKNOWLEDGED_RETENTION_MS = 600_000;

    private static final int TOPIC_BYTES = 512;
    private static final int CLAIM_BYTES = 96;

    private static final QueueClaim[] NO_CLAIMS = {};

    private final Map<String, GroupClaims> groups = new ConcurrentHashMap<>();
    private final long lockMs;
    private long heapBytes;

    private static final class GroupClaims {
        private final Map<String, @Nullable QueueClaim[]> topics = new ConcurrentHashMap<>();
        private volatile long leftMs;
    }

    /** @param lockMs the inactivity timeout for both pull and lease consumers */
    public QueueClaims(long lockMs) {
        this.lockMs = lockMs;
    }

    /** Returns how long the owner may be inactive before consumers of the other mode can take the queue. */
    public long lockMs() {
        return lockMs;
    }

    /** Returns the group's claim on the queue, or null. Thread-safe. */
    public @Nullable QueueClaim find(String group, String topic, int queueId) {
        GroupClaims claims = groups.get(group);
        @Nullable QueueClaim[] queues = claims == null ? null : claims.topics.get(topic);
        return queues == null || queueId < 0 || queueId >= queues.length ? null : queues[queueId];
    }

    /** Frees the queues of a member that left the group. Thread-safe. */
    public void memberLeft(String group, Connection member, long nowMs) {
        GroupClaims claims = groups.get(group);
        if (claims != null) {
            claims.leftMs = nowMs;
            forEach(claims, claim -> claim.release(member));
        }
    }

    /** Returns when a member last left the group, or 0 if unknown. */
    public long leftMs(String group) {
        GroupClaims claims = groups.get(group);
        return claims == null ? 0 : claims.leftMs;
    }

    /** Returns the group's claim on an existing queue, creating it if needed. Shard thread only. */
    public QueueClaim getOrAdd(String group, String topic, int queueId) {
        QueueClaim known = find(group, topic, queueId);
        if (known != null) {
            return known;
        }
        Map<String, @Nullable QueueClaim[]> topics = groups.computeIfAbsent(group, name -> new GroupClaims()).topics;
        @Nullable QueueClaim[] old = topics.getOrDefault(topic, NO_CLAIMS);
        @Nullable QueueClaim[] queues = Arrays.copyOf(old, Math.max(old.length, queueId + 1));
        QueueClaim claim = new QueueClaim(lockMs);
        queues[queueId] = claim;
        heapBytes += CLAIM_BYTES + slotBytes(queues.length) - slotBytes(old.length);
        topics.put(topic, queues);
        return claim;
    }

    /** Returns the estimated heap size of all claims. Shard thread only. */
    public long heapBytes() {
        return heapBytes;
    }

    /** Returns an upper bound of what a new claim on the queue adds to {@link #heapBytes}. */
    public static long growthBytes(int queueId) {
        return CLAIM_BYTES + slotBytes(queueId + 1);
    }

    private static long slotBytes(int queueCount) {
        return queueCount == 0 ? 0 : TOPIC_BYTES + (long) Integer.BYTES * queueCount;
    }

    private void released(@Nullable QueueClaim[] queues) {
        heapBytes -= slotBytes(queues.length);
        forEach(queues, claim -> heapBytes -= CLAIM_BYTES);
    }

    /** Removes the claims of a deleted group. Shard thread only. */
    public void removeGroup(String group) {
        GroupClaims claims = groups.remove(group);
        if (claims != null) {
            forEach(claims, QueueClaim::revoke);
            claims.topics.values().forEach(this::released);
        }
    }

    /** Removes the group's claims on a topic whose offsets were deleted. Shard thread only. */
    public void removeTopic(String group, String topic) {
        GroupClaims claims = groups.get(group);
        @Nullable QueueClaim[] queues = claims == null ? null : claims.topics.remove(topic);
        if (queues != null) {
            forEach(queues, QueueClaim::revoke);
            released(queues);
        }
    }

    /** Removes all claims on a deleted topic. Shard thread only. */
    public void removeTopic(String topic) {
        groups.keySet().forEach(group -> removeTopic(group, topic));
    }

    /** Removes unowned claims. Shard thread only. */
    public void sweep(long nowMs) {
        for (GroupClaims claims : groups.values()) {
            claims.topics.values().removeIf(queues -> {
                boolean isRetired = Arrays.stream(queues)
                        .filter(Objects::nonNull)
                        .allMatch(claim -> claim.retire(nowMs, ACKNOWLEDGED_RETENTION_MS));
                if (isRetired) {
                    released(queues);
                }
                return isRetired;
            });
        }
        groups.values().removeIf(claims -> claims.topics.isEmpty());
    }

    private static void forEach(GroupClaims claims, Consumer<QueueClaim> action) {
        claims.topics.values().forEach(queues -> forEach(queues, action));
    }

    private static void forEach(@Nullable QueueClaim[] queues, Consumer<QueueClaim> action) {
        for (QueueClaim claim : queues) {
            if (claim != null) {
                action.accept(claim);
            }
        }
    }
}
