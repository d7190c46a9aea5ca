package io.ternmq.shard.compaction;

import java.util.Arrays;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Remembers, from one scan to the next, which parts of each queue lie outside the scanned log range and can be skipped.
 * Once messages have been moved, a queue's positions no longer ascend, so every scan would otherwise have to examine the
 * queue's whole index.
 *
 * <p>For a chunk of consecutive offsets, it keeps the lowest and the highest position of its messages. Only messages in
 * a scanned range are moved, and such a chunk is forgotten. So a scan must not begin while moves are pending. Used only
 * on the log's background thread.
 */
final class SkippableChunks {
    private static final int CHUNK_OFFSETS = 4_096;
    private static final long NONE = -1;

    /** By queue number and chunk. */
    private final Int2ObjectHashMap<Long2ObjectHashMap<Span>> spans = new Int2ObjectHashMap<>();

    private long begin;
    private long end;
    private int queueNo;

    /** The first chunk that the scan of the queue sees from its start. */
    private long firstWholeChunk;

    private long chunk = NONE;
    private long lowest;
    private long highest;

    private record Span(long lowest, long highest) {}

    /** Begins a scan for the messages in a log range, and forgets the chunks that may hold such messages. */
    void beginScan(int[] queueNos, long newBegin, long newEnd) {
        begin = newBegin;
        end = newEnd;
        int[] sorted = Arrays.stream(queueNos).sorted().toArray();
        spans.keySet().removeIfInt(known -> Arrays.binarySearch(sorted, known) < 0);
        spans.values().forEach(chunks -> chunks.values().removeIf(span -> overlaps(span.lowest, span.highest)));
    }

    private boolean overlaps(long low, long high) {
        return low < end && high >= begin;
    }

    /** @param firstOffset where the scan of the queue begins; never less than in an earlier scan */
    void beginQueue(int newQueueNo, long firstOffset) {
        queueNo = newQueueNo;
        firstWholeChunk = (firstOffset + CHUNK_OFFSETS - 1) / CHUNK_OFFSETS;
        chunk = NONE;
        Long2ObjectHashMap<Span> chunks = spans.get(queueNo);
        if (chunks != null) {
            chunks.keySet().removeIfLong(known -> known < firstWholeChunk);
        }
    }

    /** Returns the first offset from the given one on that the scan must examine. */
    long skip(long offset) {
        Long2ObjectHashMap<Span> chunks = spans.get(queueNo);
        long next = offset;
        while (chunks != null && chunks.containsKey(next / CHUNK_OFFSETS)) {
            next = (next / CHUNK_OFFSETS + 1) * CHUNK_OFFSETS;
        }
        return next;
    }

    /** Call, in offset order, for each message that the scan examines. It must leave out no message of a chunk. */
    void observe(long offset, long position) {
        if (offset / CHUNK_OFFSETS != chunk) {
            endChunk();
            chunk = offset / CHUNK_OFFSETS;
            lowest = position;
            highest = position;
        }
        lowest = Math.min(lowest, position);
        highest = Math.max(highest, position);
    }

    /** A known span is kept, because in that case the scan has skipped part of the chunk. */
    private void endChunk() {
        if (chunk >= firstWholeChunk && !overlaps(lowest, highest)) {
            spans.computeIfAbsent(queueNo, _ -> new Long2ObjectHashMap<>())
                    .putIfAbsent(chunk, new Span(lowest, highest));
        }
    }
}
