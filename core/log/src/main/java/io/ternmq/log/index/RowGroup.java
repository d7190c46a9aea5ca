package io.ternmq.log.index;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The rows (index state) of 4,096 consecutively numbered queues, held in chunks. Each group is written as one
 * checkpoint slice. The shard thread writes, and any thread may look up chunks. Methods accept either a queue number
 * or the queue's index within the group.
 */
final class RowGroup implements AutoCloseable {
    static final int ROW_COUNT_SHIFT = 12;
    static final int ROW_COUNT = 1 << ROW_COUNT_SHIFT;
    static final int ROW_MASK = ROW_COUNT - 1;

    private final AtomicReferenceArray<@Nullable RowChunk> chunks =
            new AtomicReferenceArray<>(ROW_COUNT / RowChunk.ROW_COUNT);
    private int chunkCount;
    private long stamp;

    /**
     * Returns the log position at which this group was checkpointed, or 0 if the group was not restored from a
     * checkpoint. Writer thread only.
     */
    long stamp() {
        return stamp;
    }

    void stamp(long position) {
        stamp = position;
    }

    int chunkCount() {
        return chunkCount;
    }

    @Nullable
    RowChunk chunkOf(int queueNo) {
        return chunks.getAcquire(indexOf(queueNo));
    }

    RowChunk chunkToWrite(int queueNo) {
        RowChunk chunk = chunkOf(queueNo);
        if (chunk == null) {
            chunk = new RowChunk();
            chunks.setRelease(indexOf(queueNo), chunk);
            chunkCount++;
        }
        return chunk;
    }

    /**
     * Removes the queue's chunk if it is unused. A reader may still hold the chunk, so freeing its memory is left to
     * the garbage collector.
     */
    void releaseIfUnused(int queueNo) {
        RowChunk chunk = chunkOf(queueNo);
        if (chunk != null && chunk.isUnused()) {
            chunks.setRelease(indexOf(queueNo), null);
            chunkCount--;
        }
    }

    private static int indexOf(int queueNo) {
        return (queueNo & ROW_MASK) >>> RowChunk.ROW_COUNT_SHIFT;
    }

    /** Frees the rows; no thread may be reading them. */
    @Override
    public void close() {
        for (int i = 0; i < chunks.length(); i++) {
            RowChunk chunk = chunks.getAndSet(i, null);
            if (chunk != null) {
                chunk.close();
            }
        }
    }
}
