package io.ternmq.broker.admin;

import io.ternmq.log.index.Holes;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.limit.DutyCycle;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.QueueRef;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.record.ParkedLeaseState;
import io.ternmq.shard.state.PendingProgress;
import io.ternmq.shard.state.Progress;
import io.ternmq.shard.state.ShardState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Computes the lag of all groups on all topics, for metrics, history and alerts. Queries the shard in small steps so
 * as not to delay other commands. Admin threads only.
 */
public final class Backlog {
    /** A result is cached for this long, or for twenty times its usual computation time if that is longer. */
    private static final long AGE_MS_MAX = 1_000;

    private static final int AGE_COST_FACTOR = 20;
    private static final long NEVER = -1;

    private final ShardAccess shard;
    private final PeerGroupTopics peers;
    private final StoreTimeCache storeTimeCache;
    private final IndexEntries entry = new IndexEntries(1);
    private final DutyCycle cycle = new DutyCycle(AGE_COST_FACTOR);
    private @Nullable Snapshot snapshot;
    private List<Lag> sampled = List.of();
    private long caughtUpAt = NEVER;

    Backlog(ShardAccess shard) {
        this.shard = shard;
        this.peers = new PeerGroupTopics(shard.broker());
        this.storeTimeCache = new StoreTimeCache(shard.reader());
    }

    /**
     * A group's lag on a topic. Retries count towards the group's retry topic.
     *
     * @param ready messages waiting for delivery
     * @param inFlight messages delivered but not acknowledged
     * @param waitingMs the age of the oldest of these messages; 0 if there is none
     * @param retentionPercent the highest percentage of its retention that any of these messages has used up
     */
    public record Lag(String group, String topic, long ready, long inFlight, long waitingMs, int retentionPercent) {
        public boolean isRetry() {
            return Names.isRetryTopic(topic);
        }

        public long messages() {
            return ready + inFlight;
        }
    }

    /**
     * A cached snapshot of the lag of all groups.
     *
     * @param lags one row per group and topic
     */
    public record Snapshot(
            List<Lag> lags, Map<String, List<Lag>> byTopic, Map<String, List<Lag>> byGroup, long freshUntilMs) {
        /** Returns the topic's lag in messages, summed over all groups. */
        public long ofTopic(String topic) {
            return sum(byTopic.get(topic));
        }

        /** Returns the group's lag in messages, summed over all topics. */
        public long ofGroup(String group) {
            return sum(byGroup.get(group));
        }

        private static long sum(@Nullable List<Lag> lags) {
            return lags == null ? 0 : lags.stream().mapToLong(Lag::messages).sum();
        }
    }

    /**
     * The lease state of a queue. No message at or after {@code nextOffset} has been delivered. Of the messages before
     * that offset, {@code openCount} are in flight and {@code waitingCount} wait for their first delivery.
     */
    private record Leased(long nextOffset, int openCount, long waitingCount) {
        static Leased of(ParkedLeaseState state) {
            int readAhead = (int) state.open().stream()
                    .filter(each -> each.attempts() == 0 && !each.isHeld())
                    .count();
            return new Leased(state.nextOffset(), state.open().size() - readAhead, state.parkedCount() + readAhead);
        }
    }

    /** Returns a cached result of {@link #lags}, possibly a second or more old. For frequent polling. */
    public synchronized Snapshot recent() {
        if (snapshot == null || shard.timeMs() >= snapshot.freshUntilMs) {
            Map<String, Set<String>> elsewhere = peers.ofAllGroups();
            long startMs = shard.timeMs(); // waiting for a slow shard is no reason to cache the result for longer
            List<Lag> lags = lags(elsewhere);
            long doneMs = shard.timeMs();
            snapshot = new Snapshot(
                    lags,
                    lags.stream().collect(Collectors.groupingBy(Lag::topic)),
                    lags.stream().collect(Collectors.groupingBy(Lag::group)),
                    doneMs + Math.max(AGE_MS_MAX, cycle.pauseAfter(doneMs - startMs)));
        }
        return snapshot;
    }

    /**
     * Returns the lags for a periodic sample. Once no group lags, none can until the log grows, so an idle shard is not
     * woken. An offset that has moved back reaches the log within a second.
     */
    public synchronized List<Lag> sample() {
        long end = shard.reader().endPosition();
        if (end != caughtUpAt || !shard.broker().peerShards().isEmpty()) {
            sampled = lags();
            caughtUpAt = sampled.stream().allMatch(lag -> lag.messages() == 0) ? end : NEVER;
        }
        return sampled;
    }

    /** Returns one row per group and topic with committed offsets in any shard, in no particular order. */
    public List<Lag> lags() {
        return lags(peers.ofAllGroups());
    }

    private synchronized List<Lag> lags(Map<String, Set<String>> elsewhere) {
        storeTimeCache.beginRound();
        Map<QueueRef, Leased> leased = shard.query(Backlog::leased);
        List<Lag> lags = new ArrayList<>();
        int next = 0;
        while (next < Progress.PARTS) {
            int part = next;
            PendingProgress.Page chunk = shard.progress(progress -> progress.page(part));
            next = chunk.next();
            chunk.groups()
                    .forEach((group, topics) -> topics.forEach((name, offsets) -> {
                        Topic topic = shard.catalog().topic(name);
                        if (topic != null) {
                            lags.add(lag(group, topic, offsets, leased));
                        }
                    }));
        }
        Map<String, Set<String>> polled = lags.stream()
                .filter(lag -> elsewhere.containsKey(lag.group()))
                .collect(Collectors.groupingBy(Lag::group, Collectors.mapping(Lag::topic, Collectors.toSet())));
        elsewhere.forEach((group, topics) -> topics.forEach(name -> {
            Topic topic = shard.catalog().topic(name);
            if (topic != null && !polled.getOrDefault(group, Set.of()).contains(name)) {
                lags.add(lag(group, topic, new long[0], leased));
            }
        }));
        return lags;
    }

    private static Map<QueueRef, Leased> leased(ShardState state) {
        Map<QueueRef, Leased> all = new HashMap<>();
        state.leases()
                .forEach(queue -> all.put(
                        new QueueRef(queue.group(), queue.topic(), queue.queueId()),
                        Leased.of(ParkedLeaseState.of(queue))));
        return all;
    }

    private Lag lag(String group, Topic topic, long[] offsets, Map<QueueRef, Leased> leases) {
        long ready = 0;
        long inFlight = 0;
        long oldestMs = Long.MAX_VALUE;
        int retentionPercent = 0;
        int count = shard.readableQueues(topic);
        for (int queueId = 0; queueId < count; queueId++) {
            int queueNo = topic.queueNo(queueId);
            long begin = shard.queues().minOffset(queueNo);
            long end = shard.queues().maxOffset(queueNo);
            long committed = queueId < offsets.length ? offsets[queueId] : 0;
            long offset = Holes.skip(shard.queues(), queueNo, Math.max(begin, committed));
            if (offset >= end) {
                continue;
            }
            Leased leased = leases.isEmpty() ? null : leases.get(new QueueRef(group, topic.name(), queueId));
            ready += end - Math.max(offset, leased == null ? 0 : Math.min(leased.nextOffset, end));
            ready += leased == null ? 0 : leased.waitingCount;
            inFlight += leased == null ? 0 : leased.openCount;
            long storedMs = storeTimeCache.of(queueNo, offset, shard.scratch());
            oldestMs = storedMs < 0 ? oldestMs : Math.min(oldestMs, storedMs);
            retentionPercent = Math.max(retentionPercent, retentionPercent(topic, queueNo, offset, end, storedMs));
        }
        boolean waits = ready + inFlight > 0 && oldestMs != Long.MAX_VALUE;
        return new Lag(
                group,
                topic.name(),
                ready,
                inFlight,
                waits ? Math.max(0, shard.timeMs() - oldestMs) : 0,
                retentionPercent);
    }

    /**
     * Returns the percentage of the retention limit (time or size) that the message at the offset has used up. Sizes
     * are estimated from that message. Returns 0 for a compacted topic, which loses only superseded messages.
     */
    private int retentionPercent(Topic topic, int queueNo, long offset, long end, long storedMs) {
        if (topic.isCompacted() || storedMs < 0 || shard.queues().copy(queueNo, offset, 1, entry) == 0) {
            return 0;
        }
        if (topic.retention().isDeclared()) {
            return topic.retention()
                    .usedPercent(
                            shard.shard().retentionAgeMs(storedMs), (double) entry.retainedBytes(0) * (end - offset));
        }
        long laterBytes = shard.reader().endPosition() - entry.position(0);
        return new TopicRetention(
                        TopicRetention.DEFAULT, false, shard.shard().retention().bytesMax())
                .usedPercent(0, (double) laterBytes);
    }
}
