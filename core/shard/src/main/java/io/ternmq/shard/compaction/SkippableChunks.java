package io.ternmq.shard.compaction;

import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2LongHashMap;

/**
 * Remembers, from one scan to the next, which parts of each queue lie beyond the scanned log range and can be
 * skipped. Once messages have been moved, a queue's positions no longer ascend, so every scan would otherwise have to
 * examine the queue's whole index.
 *
 * <p>For a chunk of consecutive offsets, it keeps a lower bound of the positions of its messages. A bound stays valid,
 * because messages only move forward. Each bound is capped at the position that was committed when its scan began. The
 * cap ensures that every chunk is eventually evicted, even one without messages. Used only on the log's background
 * thread.
 */
final class SkippableChunks {
    private static final int CHUNK_OFFSETS = 4_096;
    private static final long NONE = -1;

    /**
     * The lowest possible log position of each chunk's messages, by queue number and chunk. No value is below
     * {@link #before}.
     */
    private final Int2ObjectHashMap<Long2LongHashMap> bounds = new Int2ObjectHashMap<>();

    private long before;
    private long committedPosition;
    private int queueNo;

    /** The queue's first chunk that starts at or after the queue's first offset. */
    private long firstWholeChunk;

    private long chunk = NONE;
    private long chunkBound;

    /** Begins a scan for the messages before a log position, and forgets the chunks that may hold such messages. */
    void beginScan(long newBefore, long newCommittedPosition) {
        before = newBefore;
        committedPosition = newCommittedPosition;
        for (var queues = bounds.values().iterator(); queues.hasNext(); ) {
            Long2LongHashMap chunks = queues.next();
            for (var each = chunks.values().iterator(); each.hasNext(); ) {
                if (each.nextValue() < before) {
                    each.remove();
                }
            }
            if (chunks.isEmpty()) {
                queues.remove();
            }
        }
    }

    void beginQueue(int newQueueNo, long minOffset) {
        queueNo = newQueueNo;
        firstWholeChunk = (minOffset + CHUNK_OFFSETS - 1) / CHUNK_OFFSETS;
        chunk = NONE;
    }

    /** Returns the first offset from the given one on that the scan must examine. */
    long skip(long offset) {
        Long2LongHashMap chunks = bounds.get(queueNo);
        long next = offset;
        while (chunks != null && chunks.containsKey(next / CHUNK_OFFSETS)) {
            next = (next / CHUNK_OFFSETS + 1) * CHUNK_OFFSETS;
        }
        return next;
    }

    /**
     * Called for each index entry that the scan examines, in offset order.
     *
     * @param position {@link Long#MAX_VALUE} for a hole
     */
    void observe(long offset, long position) {
        if (offset / CHUNK_OFFSETS != chunk) {
            endChunk();
            chunk = offset / CHUNK_OFFSETS;
            chunkBound = committedPosition;
        }
        chunkBound = Math.min(chunkBound, position);
    }

    /**
     * Stores the lowest log position seen in the current chunk. An existing value is kept, because in that case the
     * scan has skipped part of the chunk.
     */
    private void endChunk() {
        if (chunk >= firstWholeChunk && chunkBound >= before) {
            Long2LongHashMap chunks = bounds.computeIfAbsent(queueNo, unused -> new Long2LongHashMap(NONE));
            if (!chunks.containsKey(chunk)) {
                chunks.put(chunk, chunkBound);
            }
        }
    }
}
