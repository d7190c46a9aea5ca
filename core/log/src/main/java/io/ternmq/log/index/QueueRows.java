package io.ternmq.log.index;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The rows of all queues, in a copy-on-write table of chunks. The shard thread adds chunks; any thread may look them
 * up.
 */
final class QueueRows implements AutoCloseable {
    private volatile @Nullable RowChunk[] chunks = new RowChunk[0];

    /** Returns the length of the table, including missing chunks. */
    int chunkCount() {
        return chunks.length;
    }

    /** Returns the chunk with the queue's row, or null if no queue in its range was ever written. */
    @Nullable
    RowChunk chunkOf(int queueNo) {
        @Nullable RowChunk[] all = chunks;
        int chunkNo = chunkNoOf(queueNo);
        return chunkNo < all.length ? all[chunkNo] : null;
    }

    @Nullable
    RowChunk chunk(int chunkNo) {
        return chunkOf(chunkNo << RowChunk.ROW_COUNT_SHIFT);
    }

    /** Returns the queue's chunk, creating it if necessary. Writer thread only. */
    RowChunk chunkToWrite(int queueNo) {
        RowChunk chunk = chunkOf(queueNo);
        return chunk == null ? addChunk(chunkNoOf(queueNo)) : chunk;
    }

    private RowChunk addChunk(int chunkNo) {
        @Nullable RowChunk[] grown = Arrays.copyOf(chunks, Math.max(chunks.length, chunkNo + 1));
        RowChunk added = new RowChunk();
        grown[chunkNo] = added;
        chunks = grown;
        return added;
    }

    private static int chunkNoOf(int queueNo) {
        if (queueNo < 0) {
            throw new IllegalArgumentException("queueNo: " + queueNo + " (expected: 0 or more)");
        }
        return queueNo >>> RowChunk.ROW_COUNT_SHIFT;
    }

    /** Frees the rows; no thread may be reading them. */
    @Override
    public void close() {
        for (RowChunk chunk : chunks) {
            if (chunk != null) {
                chunk.close();
            }
        }
        chunks = new RowChunk[0];
    }
}
