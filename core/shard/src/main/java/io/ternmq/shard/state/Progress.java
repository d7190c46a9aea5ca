package io.ternmq.shard.state;

import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.record.OffsetsCommitted;
import io.ternmq.shard.record.OffsetsDeleted;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The persisted consumer offsets of all groups. Shard thread only. */
public final class Progress {
    /** The group has no committed offset for the queue. */
    public static final long NONE = -1;

    /** The number of parts for iterating over all groups. */
    public static final int PARTS = StateBuckets.COUNT;

    /** Begins a slice whose offsets have leader epochs. It stands where other slices have their count. */
    private static final int EPOCHS_MARKER = -1;

    private final List<Map<String, Map<String, TopicOffsets>>> buckets = StateBuckets.maps();
    private long heapBytes;

    /** A group's offsets in one topic, by queue id. */
    private static final class TopicOffsets {
        private static final int[] NO_EPOCHS = {};

        long[] offsets = {};

        /** Empty until an offset has a leader epoch. */
        int[] epochs = NO_EPOCHS;

        long offset(int queueId) {
            return queueId < offsets.length ? offsets[queueId] : NONE;
        }

        int epoch(int queueId) {
            return queueId < epochs.length ? epochs[queueId] : CommittedOffset.NO_EPOCH;
        }

        void growTo(int queueCount) {
            int known = offsets.length;
            if (queueCount > known) {
                offsets = Arrays.copyOf(offsets, queueCount);
                Arrays.fill(offsets, known, queueCount, NONE);
            }
        }

        void set(CommittedOffset row) {
            offsets[row.queueId()] = row.offset();
            if (epoch(row.queueId()) != row.leaderEpoch()) {
                int known = epochs.length;
                if (row.queueId() >= known) {
                    epochs = Arrays.copyOf(epochs, offsets.length);
                    Arrays.fill(epochs, known, epochs.length, CommittedOffset.NO_EPOCH);
                }
                epochs[row.queueId()] = row.leaderEpoch();
            }
        }
    }

    /** Returns the next offset that the group will consume, or {@link #NONE}. */
    public long get(String group, String topic, int queueId) {
        TopicOffsets known = ofGroup(group).get(topic);
        return known == null ? NONE : known.offset(queueId);
    }

    /** Returns the leader epoch that was committed with the offset, or {@link CommittedOffset#NO_EPOCH}. */
    public int leaderEpoch(String group, String topic, int queueId) {
        TopicOffsets known = ofGroup(group).get(topic);
        return known == null ? CommittedOffset.NO_EPOCH : known.epoch(queueId);
    }

    public boolean contains(String group, String topic) {
        return ofGroup(group).containsKey(topic);
    }

    public Set<String> topics(String group) {
        return Set.copyOf(ofGroup(group).keySet());
    }

    /** Returns a copy of the offsets, by group, topic and queue, in one of the {@link #PARTS} parts. */
    Map<String, Map<String, long[]>> part(int part) {
        Map<String, Map<String, long[]>> copy = new HashMap<>();
        buckets.get(part).forEach((group, topics) -> {
            Map<String, long[]> offsets = new HashMap<>();
            topics.forEach((topic, known) -> offsets.put(topic, known.offsets.clone()));
            copy.put(group, offsets);
        });
        return copy;
    }

    /** Calls the action for each (group, topic) pair that has offsets. */
    public void forEach(BiConsumer<String, String> action) {
        buckets.forEach(groups ->
                groups.forEach((group, topics) -> topics.keySet().forEach(topic -> action.accept(group, topic))));
    }

    /** Returns the groups with offsets on the topic, sorted. */
    public List<String> groups(String topic) {
        return buckets.stream()
                .flatMap(groups -> groups.entrySet().stream())
                .filter(group -> group.getValue().containsKey(topic))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /**
     * Returns the record to append, or empty if there is nothing to delete.
     *
     * @param topic a topic, or empty for all
     */
    public Optional<OffsetsDeleted> decideDelete(String group, String topic) {
        Map<String, TopicOffsets> topics = ofGroup(group);
        boolean known = topic.isEmpty() ? !topics.isEmpty() : topics.containsKey(topic);
        return known ? Optional.of(new OffsetsDeleted(group, topic)) : Optional.empty();
    }

    /**
     * Returns the heap growth from storing an offset for the queue; 0 if the group's offset array already has room for
     * that queue.
     */
    public long growthBytes(String group, String topic, int queueId) {
        Map<String, TopicOffsets> topics = ofGroup(group);
        TopicOffsets offsets = topics.get(topic);
        if (offsets != null && queueId < offsets.offsets.length) {
            return 0;
        }
        return (topics.isEmpty() ? HeapBytes.ofGroupOffsets(group) : 0)
                + HeapBytes.ofOffsets(topic, queueId + 1)
                - heapBytes(topic, offsets);
    }

    long heapBytes() {
        return heapBytes;
    }

    private static long heapBytes(String topic, @Nullable TopicOffsets known) {
        return known == null ? 0 : HeapBytes.ofOffsets(topic, known.offsets.length);
    }

    /** Grows an array once for each run of rows with the same group and topic, because each growth copies it. */
    void apply(List<CommittedOffset> rows) {
        for (int from = 0; from < rows.size(); ) {
            CommittedOffset first = rows.get(from);
            int highestId = 0;
            int to = from;
            for (; to < rows.size() && rows.get(to).hasNamesOf(first); to++) {
                highestId = Math.max(highestId, rows.get(to).queueId());
            }
            heapBytes += growthBytes(first.group(), first.topic(), highestId);
            TopicOffsets offsets = buckets.get(StateBuckets.of(first.group()))
                    .computeIfAbsent(first.group(), group -> new HashMap<>(2))
                    .computeIfAbsent(first.topic(), topic -> new TopicOffsets());
            offsets.growTo(highestId + 1);
            rows.subList(from, to).forEach(offsets::set);
            from = to;
        }
    }

    void apply(OffsetsDeleted deleted) {
        Map<String, Map<String, TopicOffsets>> groups = buckets.get(StateBuckets.of(deleted.group()));
        Map<String, TopicOffsets> topics = groups.get(deleted.group());
        if (topics != null) {
            for (String topic : deleted.topic().isEmpty() ? List.copyOf(topics.keySet()) : List.of(deleted.topic())) {
                if (remove(deleted.group(), topics, topic)) {
                    groups.remove(deleted.group());
                }
            }
        }
    }

    /**
     * Removes a group's offsets in one topic. Returns true if the group has no topics left; the caller must then remove
     * the group.
     */
    private boolean remove(String group, Map<String, TopicOffsets> topics, String topic) {
        heapBytes -= heapBytes(topic, topics.remove(topic));
        if (topics.isEmpty()) {
            heapBytes -= HeapBytes.ofGroupOffsets(group);
        }
        return topics.isEmpty();
    }

    /** Drops the offsets of a deleted topic, so that a recreated topic starts without any. */
    void removeTopic(int bucket, String topic) {
        buckets.get(bucket).entrySet().removeIf(group -> remove(group.getKey(), group.getValue(), topic));
    }

    void write(int bucket, RecordOutput out, FeatureLevel level) {
        List<CommittedOffset> rows = new ArrayList<>();
        buckets.get(bucket)
                .forEach((group, topics) -> topics.forEach((topic, known) -> {
                    for (int queueId = 0; queueId < known.offsets.length; queueId++) {
                        if (known.offset(queueId) != NONE) {
                            rows.add(new CommittedOffset(
                                    group, topic, queueId, known.offset(queueId), known.epoch(queueId)));
                        }
                    }
                }));
        var all = new OffsetsCommitted(rows);
        if (all.hasEpochs()) {
            out.intValue(EPOCHS_MARKER);
        }
        all.encode(out, level.has(Feature.COMPACT_OFFSETS));
    }

    void restore(RecordInput in) {
        apply(OffsetsCommitted.decode(in, in.trySkip(EPOCHS_MARKER)).offsets());
    }

    private Map<String, TopicOffsets> ofGroup(String group) {
        return buckets.get(StateBuckets.of(group)).getOrDefault(group, Map.of());
    }
}
