package io.ternmq.shard.state;

import io.ternmq.shard.record.DeduplicationEntry;
import io.ternmq.shard.record.MessageId;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * For topics with a deduplication window, maps each message id to the first message stored with that id. Each topic's
 * ids are grouped by time interval into slices, so that a whole slice can expire at once. Shard thread only.
 */
public final class DeduplicationTable {
    /**
     * The number of time slices that make up one deduplication window. One additional, partly expired slice may be
     * kept.
     */
    private static final int SLICES = 4;

    /**
     * One id may be tracked per this many bytes of heap. An id itself takes about 100 bytes, so the table uses at most
     * about a tenth of the heap.
     */
    private static final int HEAP_BYTES_PER_ID = 1_024;

    private final List<Map<String, Window>> buckets = StateBuckets.maps();
    private int count;

    private static final class Slice {
        private final long beginMs;
        private final Long2ObjectHashMap<DeduplicationEntry> sends = new Long2ObjectHashMap<>();
        private long lastMs;

        Slice(long beginMs) {
            this.beginMs = beginMs;
        }
    }

    /** A topic's slices, oldest first. */
    private static final class Window {
        private final ArrayDeque<Slice> slices = new ArrayDeque<>();
    }

    /** Returns the maximum number of ids across all topics for a heap of the given size. */
    public static int countMax(long heapBytes) {
        return (int) Math.min(Integer.MAX_VALUE, heapBytes / HEAP_BYTES_PER_ID);
    }

    /** Returns the first message with the id sent since the given time, or null. */
    public @Nullable DeduplicationEntry get(String topic, MessageId id, long sinceMs) {
        Window window = bucket(topic).get(topic);
        if (window != null) {
            for (Slice slice : window.slices) {
                DeduplicationEntry first = slice.sends.get(id.hash());
                if (first != null && first.sentMs() >= sinceMs && first.id().equals(id)) {
                    return first;
                }
            }
        }
        return null;
    }

    /** Returns the number of ids, including expired ones not yet dropped. */
    public int count() {
        return count;
    }

    /** Like {@link #count()}, for one topic. */
    public int count(String topic) {
        Window window = bucket(topic).get(topic);
        int ids = 0;
        if (window != null) {
            for (Slice slice : window.slices) {
                ids += slice.sends.size();
            }
        }
        return ids;
    }

    /**
     * Drops the expired ids of all topics. Without this call, a topic's expired ids are dropped only when the topic
     * gets its next message.
     *
     * @param windowMs returns a topic's deduplication window
     */
    public void expire(ToLongFunction<String> windowMs, long nowMs) {
        for (Map<String, Window> windows : buckets) {
            windows.forEach((topic, window) -> expire(window, nowMs - windowMs.applyAsLong(topic)));
            windows.values().removeIf(window -> window.slices.isEmpty());
        }
    }

    private void expire(Window window, long sinceMs) {
        while (!window.slices.isEmpty() && window.slices.getFirst().lastMs < sinceMs) {
            count -= window.slices.removeFirst().sends.size();
        }
    }

    void add(String topic, DeduplicationEntry first, long windowMs) {
        Window window = bucket(topic).computeIfAbsent(topic, name -> new Window());
        expire(window, first.sentMs() - windowMs);
        Slice last = window.slices.peekLast();
        if (last == null || first.sentMs() - last.beginMs > windowMs / SLICES) {
            last = new Slice(first.sentMs());
            window.slices.addLast(last);
        }
        last.lastMs = Math.max(last.lastMs, first.sentMs());
        count += last.sends.put(first.id().hash(), first) == null ? 1 : 0;
    }

    void remove(String topic, MessageId id) {
        Window window = bucket(topic).get(topic);
        if (window != null) {
            for (Slice slice : window.slices) {
                count -= slice.sends.remove(id.hash()) == null ? 0 : 1;
            }
        }
    }

    void remove(String topic) {
        Window window = bucket(topic).remove(topic);
        if (window != null) {
            expire(window, Long.MAX_VALUE);
        }
    }

    void write(int bucket, RecordOutput out) {
        Map<String, Window> windows = buckets.get(bucket);
        out.intValue(windows.size());
        windows.forEach((topic, window) -> {
            int ids =
                    window.slices.stream().mapToInt(slice -> slice.sends.size()).sum();
            out.string(topic).intValue(ids);
            window.slices.forEach(slice -> slice.sends.values().forEach(first -> first.encode(out)));
        });
    }

    void restore(RecordInput in, ToLongFunction<String> windowMs) {
        int topics = in.count(2 * Integer.BYTES);
        for (int i = 0; i < topics; i++) {
            String topic = in.string();
            int ids = in.count(DeduplicationEntry.BYTES);
            for (int k = 0; k < ids; k++) {
                add(topic, DeduplicationEntry.decode(in), windowMs.applyAsLong(topic));
            }
        }
    }

    private Map<String, Window> bucket(String topic) {
        return buckets.get(StateBuckets.of(topic));
    }
}
