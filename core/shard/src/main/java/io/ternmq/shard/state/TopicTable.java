package io.ternmq.shard.state;

import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.shard.catalog.ShardCount;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.legacy.LegacyTopics;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import io.ternmq.shard.record.TopicDeleted;
import io.ternmq.shard.record.TopicPut;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A shard's topics and their queue numbers. Numbers are assigned sequentially and never reused, so a deleted queue's
 * records and index blocks cannot be mistaken for another queue's. Shard thread only.
 */
public final class TopicTable {
    /** The heap size of the objects that manage one off-heap chunk of the queue index. */
    private static final int CHUNK_HEAP_BYTES = 512;

    private final List<Map<String, Topic>> buckets = StateBuckets.maps();
    private final QueueNumberSet liveQueues = new QueueNumberSet();
    private final QueueNumberSet compactedQueues = new QueueNumberSet();
    private final LegacyTopics legacy;

    /** The {@linkplain Topic#isTranslated translated} topics by their first queue number. */
    private final Int2ObjectHashMap<Topic> translated = new Int2ObjectHashMap<>();

    /** The partitions of all lists, by shard. */
    private long[] loads = {};

    /** The queues of the sharded topics that have no list. */
    private long unlistedLoad;
    /** The compacted queues that the log cleaner takes, once the feature level allows it. */
    private final QueueNumberSet cleanedQueues = new QueueNumberSet();

    private int nextQueueNo;
    private int ownRetentionCount;
    private long retentionVersion;
    private long heapBytes;

    TopicTable(LegacyTopics legacy) {
        this.legacy = legacy;
    }

    public LegacyTopics legacy() {
        return legacy;
    }

    /** Returns some of the topics that are still stored in the forms of version 0.1. */
    public List<Topic> translated(int countMax) {
        return translated.values().stream().limit(countMax).toList();
    }

    /** Returns the number of partitions in each shard that new partitions may use. */
    public long[] loads(ShardCount shards) {
        long[] all = Arrays.copyOf(loads, Math.max(1, shards.latest()));
        Arrays.setAll(all, shard -> all[shard] + (shard < shards.first() ? unlistedLoad : 0));
        return all;
    }

    public @Nullable Topic get(String name) {
        return bucket(name).get(name);
    }

    /** Returns whether the queue belongs to an existing topic. */
    public boolean isLive(int queueNo) {
        return liveQueues.contains(queueNo);
    }

    public boolean isCompacted(int queueNo) {
        return compactedQueues.contains(queueNo);
    }

    /** Returns the queue numbers of all compacted topics, ascending, in a new array. */
    public int[] compactedQueues() {
        return compactedQueues.toArray();
    }

    /** Returns the numbers of all queues, ascending, in a new array. */
    public int[] liveQueues() {
        return liveQueues.toArray();
    }

    boolean isCleaned(int queueNo) {
        return cleanedQueues.contains(queueNo);
    }

    boolean hasCleaned() {
        return cleanedQueues.runCount() > 0;
    }

    public boolean hasOwnRetention() {
        return ownRetentionCount > 0;
    }

    /** Returns the shortest retention time that a topic declares, or {@link TopicRetention#UNLIMITED}. */
    public long shortestRetentionMs() {
        return buckets.stream()
                .flatMap(topics -> topics.values().stream())
                .mapToLong(topic -> topic.retention().timeMsOr(TopicRetention.UNLIMITED))
                .min()
                .orElse(TopicRetention.UNLIMITED);
    }

    /** Returns a counter that changes whenever the retention or compaction settings of any topic change. */
    public long retentionVersion() {
        return retentionVersion;
    }

    /** Returns how many queues were ever created, including those of deleted topics. */
    public int createdQueueCount() {
        return nextQueueNo;
    }

    /**
     * Returns the maximum number of queue index rows that the existing topics can occupy. Rows are allocated in
     * chunks, and a chunk counts in full if any of its queues is live.
     */
    public long indexRowCount() {
        return (long) liveQueues.runCount() * QueueIndex.ROWS_PER_CHUNK;
    }

    /** Returns the topic's queue numbers, extended by unused ones to a count. Queues are only ever added. */
    public int[] queueNosFor(String name, int count) {
        Topic known = get(name);
        int[] queueNos = known == null ? new int[0] : known.reservedQueueNos();
        int knownCount = queueNos.length;
        queueNos = Arrays.copyOf(queueNos, Math.max(knownCount, Math.max(1, count)));
        for (int i = knownCount; i < queueNos.length; i++) {
            queueNos[i] = Math.addExact(nextQueueNo, i - knownCount);
        }
        return queueNos;
    }

    /** Returns the record to append, or empty if the topic does not exist. */
    public Optional<TopicDeleted> decideDelete(String name) {
        Topic topic = get(name);
        return topic == null ? Optional.empty() : Optional.of(new TopicDeleted(name, topic.reservedQueueNos()));
    }

    long heapBytes() {
        return heapBytes + (long) liveQueues.runCount() * CHUNK_HEAP_BYTES;
    }

    /** Translates the topics again that a changed setting describes, and reports their names. */
    void onSetting(SettingKey key, Consumer<String> changed) {
        if (LegacyTopics.describesTopics(key)) {
            int subject = LegacyTopics.subjectOf(key);
            List<Topic> described = subject == LegacyTopics.ALL_TOPICS
                    ? translated(Integer.MAX_VALUE)
                    : Stream.ofNullable(translated.get(subject)).toList();
            for (Topic topic : described) {
                apply(TopicPut.of(topic));
                changed.accept(topic.name());
            }
        }
    }

    /** A checkpoint has the settings after the topics. */
    void onSettingsRestored() {
        translated(Integer.MAX_VALUE).forEach(topic -> apply(TopicPut.of(topic)));
    }

    void apply(TopicPut put) {
        Topic topic = legacy.read(put);
        replaced(bucket(topic.name()).put(topic.name(), topic), topic);
        reserveQueueNumbers(put.queueNos());
        for (int queueNo : put.queueNos()) {
            liveQueues.set(queueNo, true);
            compactedQueues.set(queueNo, put.config().isCompacted());
        }
    }

    /**
     * Undoes a topic change. The queue numbers that the change took stay allocated, because gaps in the numbering are
     * harmless.
     */
    void rollBack(TopicPut put, @Nullable Topic before) {
        apply(new TopicDeleted(put.config().name(), put.queueNos()));
        if (before != null) {
            apply(TopicPut.of(before));
        }
    }

    void apply(TopicDeleted deleted) {
        replaced(bucket(deleted.topic()).remove(deleted.topic()), null);
        for (int queueNo : deleted.queueNos()) {
            liveQueues.set(queueNo, false);
            compactedQueues.set(queueNo, false);
        }
    }

    private void addLoad(Topic topic, long sign) {
        PartitionMap map = topic.map();
        if (map == null) {
            unlistedLoad += Names.isShardedTopic(topic.name()) ? sign * topic.queueCount() : 0;
        } else {
            loads = Arrays.copyOf(loads, Math.max(loads.length, map.shardLimit()));
            map.shards().forEach(shard -> loads[shard] += sign * map.queueCount(shard));
        }
    }

    private void replaced(@Nullable Topic before, @Nullable Topic after) {
        if (before != null) {
            addLoad(before, -1);
            translated.remove(before.queueNo(0));
        }
        if (after != null) {
            addLoad(after, 1);
            if (after.isTranslated()) {
                translated.put(after.queueNo(0), after);
            }
        }
        heapBytes += HeapBytes.of(after) - HeapBytes.of(before);
        TopicRetention was = before == null ? TopicRetention.NONE : before.retention();
        TopicRetention is = after == null ? TopicRetention.NONE : after.retention();
        ownRetentionCount += (is.isDeclared() ? 1 : 0) - (was.isDeclared() ? 1 : 0);
        for (int queueNo : before == null || !before.isCompacted() ? new int[0] : before.queueNos()) {
            cleanedQueues.set(queueNo, false);
        }
        for (int queueNo : after == null || !after.isCleaned() ? new int[0] : after.queueNos()) {
            cleanedQueues.set(queueNo, true);
        }
        if (!is.equals(was)
                || !Objects.equals(
                        before == null ? null : before.compaction(), after == null ? null : after.compaction())) {
            retentionVersion++;
        }
    }

    void write(int bucket, RecordOutput out) {
        out.intValue(nextQueueNo).intValue(buckets.get(bucket).size());
        buckets.get(bucket).values().forEach(topic -> TopicPut.of(topic).encode(out));
    }

    void restore(RecordInput in) {
        nextQueueNo = Math.max(nextQueueNo, in.intValue());
        int count = in.count(1);
        for (int i = 0; i < count; i++) {
            apply(TopicPut.decode(in));
        }
    }

    void forEach(int bucket, Consumer<Topic> action) {
        buckets.get(bucket).values().forEach(action);
    }

    public void forEach(Consumer<Topic> action) {
        buckets.forEach(topics -> topics.values().forEach(action));
    }

    /**
     * Makes sure that the queue numbers are never assigned again. Replay calls this even for a record that the
     * checkpoint already includes, because the checkpoint does not list the queues of topics that were deleted since.
     */
    void reserveQueueNumbers(int[] queueNos) {
        for (int queueNo : queueNos) {
            nextQueueNo = Math.max(nextQueueNo, queueNo + 1);
        }
    }

    private Map<String, Topic> bucket(String name) {
        return buckets.get(StateBuckets.of(name));
    }
}
