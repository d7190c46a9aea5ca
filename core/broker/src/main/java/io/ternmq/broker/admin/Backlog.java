package io.ternmq.broker.admin;

import io.ternmq.admin.Merges;
import io.ternmq.admin.Owed;
import io.ternmq.admin.PartitionOffsets;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes what groups are {@linkplain Owed owed} in this shard, for plans, metrics, history and alerts. Queries the
 * shard in small steps so as not to delay other commands. Admin threads only.
 */
public final class Backlog {
    /** A result is cached for this long, or for twenty times its usual computation time if that is longer. */
    private static final long AGE_MS_MAX = 1_000;

    private static final int AGE_COST_FACTOR = 20;
    private static final long NEVER = -1;

    private final ShardAccess shard;
    private final PeerGroupTopics peers;
    private final TimedMessages timers;
    private final StoreTimeCache storeTimeCache;
    private final IndexEntries entry = new IndexEntries(1);
    private final DutyCycle cycle = new DutyCycle(AGE_COST_FACTOR);
    private @Nullable Snapshot snapshot;
    private List<Owed> sampled = List.of();
    private long caughtUpAt = NEVER;

    Backlog(ShardAccess shard, DelayLevelCounts delayLevels) {
        this.timers = new TimedMessages(shard, delayLevels);
        this.shard = shard;
        this.peers = new PeerGroupTopics(shard.broker());
        this.storeTimeCache = new StoreTimeCache(shard.reader());
    }

    /**
     * A cached snapshot of the lag of all groups.
     *
     * @param lags one row per group and topic
     */
    public record Snapshot(
            List<Owed> lags, Map<String, List<Owed>> byTopic, Map<String, List<Owed>> byGroup, long freshUntilMs) {
        /** Returns the topic's lag in messages, summed over all groups. */
        public long ofTopic(String topic) {
            return sum(byTopic.get(topic));
        }

        /** Returns the group's lag in messages, summed over all topics. */
        public long ofGroup(String group) {
            return sum(byGroup.get(group));
        }

        private static long sum(@Nullable List<Owed> lags) {
            return lags == null ? 0 : lags.stream().mapToLong(Owed::lag).sum();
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
            List<Owed> lags = lags(elsewhere);
            long doneMs = shard.timeMs();
            snapshot = new Snapshot(
                    lags,
                    lags.stream().collect(Collectors.groupingBy(Owed::topic)),
                    lags.stream().collect(Collectors.groupingBy(Owed::group)),
                    doneMs + Math.max(AGE_MS_MAX, cycle.pauseAfter(doneMs - startMs)));
        }
        return snapshot;
    }

    /**
     * Returns the lags for a periodic sample. Once no group lags, none can until the log grows, so an idle shard is not
     * woken. An offset that has moved back reaches the log within a second.
     */
    public synchronized List<Owed> sample() {
        long end = shard.reader().endPosition();
        if (end != caughtUpAt || !shard.broker().peerShards().isEmpty()) {
            sampled = lags();
            caughtUpAt = sampled.stream().allMatch(lag -> lag.lag() == 0) ? end : NEVER;
        }
        return sampled;
    }

    /**
     * Returns one row per group and topic with committed offsets in any shard, or with retries, in no particular order.
     * Only {@link #of} counts dead letters and the retries that are not due, because that reads the log.
     */
    public List<Owed> lags() {
        return lags(peers.ofAllGroups());
    }

    private synchronized List<Owed> lags(Map<String, Set<String>> elsewhere) {
        storeTimeCache.beginRound();
        Map<QueueRef, Leased> leased = shard.query(Backlog::leased);
        List<Owed> lags = new ArrayList<>();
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
        Map<String, Set<String>> withoutOffsets = new HashMap<>(elsewhere);
        for (Topic topic : shard.catalog().topics()) {
            if (hasRetries(topic)) {
                withoutOffsets.merge(Names.groupOf(topic.name()), Set.of(topic.name()), Backlog::union);
            }
        }
        Map<String, Set<String>> polled = lags.stream()
                .filter(lag -> withoutOffsets.containsKey(lag.group()))
                .collect(Collectors.groupingBy(Owed::group, Collectors.mapping(Owed::topic, Collectors.toSet())));
        withoutOffsets.forEach((group, topics) -> topics.forEach(name -> {
            Topic topic = shard.catalog().topic(name);
            if (topic != null && !polled.getOrDefault(group, Set.of()).contains(name)) {
                lags.add(lag(group, topic, new long[0], leased));
            }
        }));
        return lags;
    }

    private static Set<String> union(Set<String> one, Set<String> other) {
        return Stream.concat(one.stream(), other.stream()).collect(Collectors.toSet());
    }

    /** Returns whether this is a group's retry topic with messages, which the group is owed before its first poll. */
    boolean hasRetries(Topic topic) {
        return Names.isRetryTopic(topic.name())
                && shard.messageCount(topic) > 0
                && shard.catalog().group(Names.groupOf(topic.name())) != null;
    }

    /** Returns all that one group is owed now, given its position in each partition that it consumes. */
    synchronized List<Owed> of(String group, List<PartitionOffsets> partitions) {
        List<Owed> parts = new ArrayList<>();
        for (PartitionOffsets each : partitions) {
            Topic topic = shard.catalog().topic(each.topic());
            if (topic != null && topic.hasQueue(each.partition()) && each.lag() > 0) {
                int queueNo = topic.queueNo(each.partition());
                long leased = Math.min(each.lag(), each.inFlight());
                long oldest = Holes.skip(shard.queues(), queueNo, each.next());
                parts.add(inQueue(group, topic, queueNo, oldest, each.lag() - leased, leased));
            }
        }
        parts.add(Owed.retrying(group, timers.counts().getOrDefault(Names.retryTopic(group), 0L)));
        Topic letters = shard.catalog().topic(Names.deadLetterTopic(group));
        if (letters != null) {
            parts.add(dead(group, letters));
        }
        return Merges.byKey(parts.stream().filter(Owed::hasMessages), Owed::topic, Owed::merge);
    }

    private Owed dead(String group, Topic letters) {
        var marks = new DeadLetterMarks(shard, letters);
        int queueNo = letters.queueNo(0);
        long count = marks.unresolvedBefore(shard.queues().maxOffset(queueNo));
        Owed stored = inQueue(group, letters, queueNo, marks.floor(), count, 0);
        return new Owed(group, letters.name(), 0, 0, 0, count, stored.bytes(), stored.ageMs(), 0);
    }

    private static Map<QueueRef, Leased> leased(ShardState state) {
        Map<QueueRef, Leased> all = new HashMap<>();
        state.leases()
                .forEach(queue -> all.put(
                        new QueueRef(queue.group(), queue.topic(), queue.queueId()),
                        Leased.of(ParkedLeaseState.of(queue))));
        return all;
    }

    private Owed lag(String group, Topic topic, long[] offsets, Map<QueueRef, Leased> leases) {
        Owed owed = Owed.nothing(group, topic.name());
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
            long unread = end - Math.max(offset, leased == null ? 0 : Math.min(leased.nextOffset, end));
            unread += leased == null ? 0 : leased.waitingCount;
            owed = owed.merge(inQueue(group, topic, queueNo, offset, unread, leased == null ? 0 : leased.openCount));
        }
        return owed;
    }

    /** Takes the age, and the size of every message, from the oldest one. */
    private Owed inQueue(String group, Topic topic, int queueNo, long oldest, long unread, long leased) {
        long storedMs = storeTimeCache.of(queueNo, oldest, shard.scratch());
        if (unread + leased == 0 || storedMs < 0) {
            return new Owed(group, topic.name(), unread, leased, 0, 0, 0, 0, 0);
        }
        boolean isIndexed = shard.queues().copy(queueNo, oldest, 1, entry) > 0;
        return new Owed(
                group,
                topic.name(),
                unread,
                leased,
                0,
                0,
                isIndexed ? (unread + leased) * entry.retainedBytes(0) : 0,
                Math.max(0, shard.timeMs() - storedMs),
                isIndexed ? retentionPercent(topic, shard.queues().maxOffset(queueNo) - oldest, storedMs) : 0);
    }

    /**
     * Returns the percentage of the retention limit (time or size) that the message in {@link #entry} has used up. Sizes
     * are estimated from that message. Returns 0 for a compacted topic, which loses only superseded messages.
     *
     * @param count the messages from that one to the end of its queue
     */
    private int retentionPercent(Topic topic, long count, long storedMs) {
        if (topic.isCompacted()) {
            return 0;
        }
        if (topic.retention().isDeclared()) {
            return topic.retention()
                    .usedPercent(shard.shard().retentionAgeMs(storedMs), (double) entry.retainedBytes(0) * count);
        }
        long laterBytes = shard.reader().endPosition() - entry.position(0);
        return new TopicRetention(
                        TopicRetention.DEFAULT, false, shard.shard().retention().bytesMax())
                .usedPercent(0, (double) laterBytes);
    }
}
