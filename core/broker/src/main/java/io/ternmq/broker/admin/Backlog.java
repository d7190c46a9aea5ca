package io.ternmq.broker.admin;

import io.ternmq.admin.Merges;
import io.ternmq.admin.Owed;
import io.ternmq.admin.PartitionOffsets;
import io.ternmq.protocol.limit.DutyCycle;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.state.PendingProgress;
import io.ternmq.shard.state.Progress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
    private final Consumption consumption;
    private final DutyCycle cycle = new DutyCycle(AGE_COST_FACTOR);
    private @Nullable Snapshot snapshot;
    private List<Owed> sampled = List.of();
    private long caughtUpAt = NEVER;

    Backlog(ShardAccess shard, DelayLevelCounts delayLevels) {
        this.timers = new TimedMessages(shard, delayLevels);
        this.shard = shard;
        this.consumption = new Consumption(shard);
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
     * Returns one row per group and topic with offsets or a subscription in any shard, or with retries, in no particular order.
     * Only {@link #of} counts dead letters and the retries that are not due, because that reads the log.
     */
    public List<Owed> lags() {
        return lags(peers.ofAllGroups());
    }

    private synchronized List<Owed> lags(Map<String, Set<String>> elsewhere) {
        storeTimeCache.beginRound();
        List<Owed> lags = new ArrayList<>();
        int next = 0;
        while (next < Progress.PARTS) {
            int part = next;
            PendingProgress.Page page = shard.progress(progress -> progress.page(part));
            next = page.next();
            Map<String, Set<String>> behind = new HashMap<>();
            page.groups()
                    .forEach((group, topics) -> topics.forEach((name, offsets) -> {
                        Topic topic = shard.catalog().topic(name);
                        if (topic != null && hasCaughtUp(topic, offsets)) {
                            lags.add(Owed.nothing(group, name));
                        } else {
                            behind.computeIfAbsent(group, absent -> new HashSet<>())
                                    .add(name);
                        }
                    }));
            lags.addAll(count(behind));
        }
        Map<String, Set<String>> withoutOffsets = new HashMap<>(elsewhere);
        consumption.subscribed().forEach((group, topics) -> withoutOffsets.merge(group, topics, Backlog::union));
        for (Topic topic : shard.catalog().topics()) {
            if (hasRetries(topic)) {
                withoutOffsets.merge(Names.groupOf(topic.name()), Set.of(topic.name()), Backlog::union);
            }
        }
        Set<List<String>> polled = lags.stream()
                .filter(lag -> withoutOffsets.containsKey(lag.group()))
                .map(lag -> List.of(lag.group(), lag.topic()))
                .collect(Collectors.toSet());
        withoutOffsets.replaceAll((group, topics) -> topics.stream()
                .filter(topic -> !polled.contains(List.of(group, topic)))
                .collect(Collectors.toSet()));
        lags.addAll(count(withoutOffsets));
        return lags;
    }

    /** Spares the shard thread the groups that are owed nothing. */
    private boolean hasCaughtUp(Topic topic, long[] offsets) {
        return IntStream.range(0, shard.readableQueues(topic))
                .allMatch(queueId -> shard.queues().maxOffset(topic.queueNo(queueId))
                        <= (queueId < offsets.length ? Math.max(0, offsets[queueId]) : 0));
    }

    private List<Owed> count(Map<String, Set<String>> topicsByGroup) {
        List<Owed> lags = new ArrayList<>();
        consumption.of(topicsByGroup).forEach((group, partitions) -> {
            Stream<Owed> parts = partitions.stream()
                    .map(each -> consumption.owed(
                            group, each, (queueNo, offset) -> storeTimeCache.of(queueNo, offset, shard.scratch())));
            lags.addAll(Merges.byKey(parts, Owed::topic, Owed::merge));
        });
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
    List<Owed> of(String group, List<PartitionOffsets> partitions) {
        List<Owed> parts = new ArrayList<>();
        partitions.forEach(each -> parts.add(consumption.owed(group, each)));
        parts.add(Owed.retrying(group, timers.counts().getOrDefault(Names.retryTopic(group), 0L)));
        Topic letters = shard.catalog().topic(Names.deadLetterTopic(group));
        if (letters != null) {
            parts.add(dead(group, letters));
        }
        return Merges.byKey(parts.stream().filter(Owed::hasMessages), Owed::topic, Owed::merge);
    }

    private Owed dead(String group, Topic letters) {
        var marks = new DeadLetterMarks(shard, letters);
        long end = shard.queues().maxOffset(letters.queueNo(0));
        long count = marks.unresolvedBefore(end);
        long floor = marks.floor();
        Owed stored = consumption.owed(group, new PartitionOffsets(letters.name(), 0, floor, 0, floor, end, count));
        return new Owed(group, letters.name(), 0, 0, 0, count, stored.bytes(), stored.ageMs(), 0);
    }
}
