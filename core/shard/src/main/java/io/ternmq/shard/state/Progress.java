package io.ternmq.shard.state;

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
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The persisted consumer offsets of all groups. Shard thread only. */
public final class Progress {
    /** The group has no committed offset for the queue. */
    public static final long NONE = -1;

    /** The number of parts for iterating over all groups. */
    public static final int PARTS = StateBuckets.COUNT;

    private static final long[] NO_OFFSETS = new long[0];

    private final List<Map<String, Map<String, long[]>>> buckets = StateBuckets.maps();
    private long heapBytes;

    /** Returns the next offset that the group will consume, or {@link #NONE}. */
    public long get(String group, String topic, int queueId) {
        long[] offsets = ofGroup(group).getOrDefault(topic, NO_OFFSETS);
        return queueId < offsets.length ? offsets[queueId] : NONE;
    }

    boolean contains(String group, String topic) {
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
            topics.forEach((topic, known) -> offsets.put(topic, known.clone()));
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
        Map<String, long[]> topics = ofGroup(group);
        boolean known = topic.isEmpty() ? !topics.isEmpty() : topics.containsKey(topic);
        return known ? Optional.of(new OffsetsDeleted(group, topic)) : Optional.empty();
    }

    /**
     * Returns the heap growth from storing an offset for the queue; 0 if the group's offset array already has room for
     * that queue.
     */
    public long growthBytes(String group, String topic, int queueId) {
        Map<String, long[]> topics = ofGroup(group);
        long[] offsets = topics.get(topic);
        if (offsets != null && queueId < offsets.length) {
            return 0;
        }
        return (topics.isEmpty() ? HeapBytes.ofOffsets(group, 0) : 0)
                + HeapBytes.ofOffsets(topic, queueId + 1)
                - heapBytes(topic, offsets);
    }

    long heapBytes() {
        return heapBytes;
    }

    private static long heapBytes(String topic, long @Nullable [] offsets) {
        return offsets == null ? 0 : HeapBytes.ofOffsets(topic, offsets.length);
    }

    void apply(CommittedOffset row) {
        heapBytes += growthBytes(row.group(), row.topic(), row.queueId());
        Map<String, long[]> topics =
                buckets.get(StateBuckets.of(row.group())).computeIfAbsent(row.group(), g -> new HashMap<>());
        long[] offsets = topics.getOrDefault(row.topic(), NO_OFFSETS);
        if (row.queueId() >= offsets.length) {
            int known = offsets.length;
            offsets = Arrays.copyOf(offsets, row.queueId() + 1);
            Arrays.fill(offsets, known, offsets.length, NONE);
            topics.put(row.topic(), offsets);
        }
        offsets[row.queueId()] = row.offset();
    }

    void apply(OffsetsDeleted deleted) {
        Map<String, Map<String, long[]>> groups = buckets.get(StateBuckets.of(deleted.group()));
        Map<String, long[]> topics = groups.get(deleted.group());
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
    private boolean remove(String group, Map<String, long[]> topics, String topic) {
        heapBytes -= heapBytes(topic, topics.remove(topic));
        if (topics.isEmpty()) {
            heapBytes -= HeapBytes.ofOffsets(group, 0);
        }
        return topics.isEmpty();
    }

    /** Drops the offsets of a deleted topic, so that a recreated topic starts without any. */
    void removeTopic(int bucket, String topic) {
        buckets.get(bucket).entrySet().removeIf(group -> remove(group.getKey(), group.getValue(), topic));
    }

    /** @param isCompact whether a row has empty names if they are those of the row before; needs feature level 3 */
    void write(int bucket, RecordOutput out, boolean isCompact) {
        List<CommittedOffset> rows = buckets.get(bucket).entrySet().stream()
                .flatMap(group -> rows(group.getKey(), group.getValue()))
                .toList();
        List<CommittedOffset> written = new ArrayList<>(rows);
        for (int i = 1; isCompact && i < rows.size(); i++) {
            CommittedOffset row = rows.get(i);
            CommittedOffset before = rows.get(i - 1);
            if (row.group().equals(before.group()) && row.topic().equals(before.topic())) {
                written.set(i, new CommittedOffset("", "", row.queueId(), row.offset()));
            }
        }
        new OffsetsCommitted(written).encode(out);
    }

    void restore(RecordInput in) {
        CommittedOffset named = null;
        for (CommittedOffset row : OffsetsCommitted.decode(in).offsets()) {
            named = named == null || !row.topic().isEmpty() ? row : named;
            apply(new CommittedOffset(named.group(), named.topic(), row.queueId(), row.offset()));
        }
    }

    private static Stream<CommittedOffset> rows(String group, Map<String, long[]> topics) {
        return topics.entrySet().stream()
                .flatMap(topic -> IntStream.range(0, topic.getValue().length)
                        .filter(queueId -> topic.getValue()[queueId] != NONE)
                        .mapToObj(queueId ->
                                new CommittedOffset(group, topic.getKey(), queueId, topic.getValue()[queueId])));
    }

    private Map<String, long[]> ofGroup(String group) {
        return buckets.get(StateBuckets.of(group)).getOrDefault(group, Map.of());
    }
}
