package io.ternmq.shard.state;

import io.ternmq.shard.record.QueuesTrimmed;
import io.ternmq.shard.record.RecordOutput;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** The offsets before which retention or a purge has deleted the messages of queues. Shard thread only. */
public final class FirstOffsets {
    private static final long[] NONE = new long[0];

    private final List<Map<String, long[]>> buckets = StateBuckets.maps();
    private long heapBytes;

    /** Passes each topic with its first offsets by queue id, which the action must not change. */
    public void forEach(BiConsumer<String, long[]> action) {
        buckets.forEach(topics -> topics.forEach(action));
    }

    /** Returns 0 if the queue was never trimmed. Unlike the log's index, this includes uncommitted trims. */
    public long get(String topic, int queueId) {
        long[] offsets = buckets.get(StateBuckets.of(topic)).getOrDefault(topic, NONE);
        return queueId < offsets.length ? offsets[queueId] : 0;
    }

    long heapBytes() {
        return heapBytes;
    }

    void apply(QueuesTrimmed trimmed) {
        long[] known = buckets.get(StateBuckets.of(trimmed.topic())).getOrDefault(trimmed.topic(), NONE);
        int count =
                trimmed.queues().stream().mapToInt(queue -> queue.queueId() + 1).reduce(known.length, Math::max);
        long[] offsets = Arrays.copyOf(known, count);
        trimmed.queues().forEach(queue -> offsets[queue.queueId()] = queue.offset());
        remove(trimmed.topic());
        buckets.get(StateBuckets.of(trimmed.topic())).put(trimmed.topic(), offsets);
        heapBytes += heapBytes(trimmed.topic(), offsets);
    }

    void remove(String topic) {
        long[] offsets = buckets.get(StateBuckets.of(topic)).remove(topic);
        heapBytes -= offsets == null ? 0 : heapBytes(topic, offsets);
    }

    /**
     * Returns the estimated heap size of a topic's first offsets, including the copy that the log keeps for its
     * readers.
     */
    private static long heapBytes(String topic, long[] offsets) {
        return HeapBytes.ofOffsets(topic, 5 * offsets.length);
    }

    /**
     * Writes one state bucket's first offsets. If it has none, nothing is written, so that the checkpoint keeps the
     * format of older versions.
     */
    void write(int bucket, RecordOutput out) {
        buckets.get(bucket)
                .forEach((topic, offsets) -> new QueuesTrimmed(
                                topic,
                                IntStream.range(0, offsets.length)
                                        .mapToObj(queueId -> new QueuesTrimmed.First(queueId, offsets[queueId]))
                                        .toList())
                        .encode(out));
    }
}
