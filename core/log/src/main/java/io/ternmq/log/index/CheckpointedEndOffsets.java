package io.ternmq.log.index;

import io.ternmq.log.storage.SliceInput;
import java.util.HashMap;
import java.util.Map;

/**
 * The queues' end offsets from the checkpoint, kept while the index is rebuilt from the retained log, so that a queue
 * with no retained message continues at its old offset. Shard thread only, during recovery.
 */
final class CheckpointedEndOffsets {
    private final Map<Integer, Chunk> chunks = new HashMap<>();

    /** The end offsets of one chunk's rows as of a log position; 0 for an unused row. */
    private static final class Chunk {
        private final long[] ends = new long[RowChunk.ROW_COUNT];
        private final long stamp;

        Chunk(long stamp) {
            this.stamp = stamp;
        }
    }

    void read(SliceInput in, long stamp) throws CorruptIndexException {
        Chunk chunk = new Chunk(stamp);
        int chunkNo = in.readInt();
        RowSlices.readEnds(in, chunk.ends);
        chunks.put(chunkNo, chunk);
    }

    /** The queue was deleted by the record at {@code position}. */
    void drop(int queueNo, long position) {
        Chunk chunk = chunks.get(queueNo >>> RowChunk.ROW_COUNT_SHIFT);
        if (chunk != null && position >= chunk.stamp) {
            chunk.ends[queueNo & RowChunk.ROW_MASK] = 0;
        }
    }

    void clear() {
        chunks.clear();
    }

    /** Calls the consumer with the number and previous end offset of each non-empty queue. */
    void forEach(EndConsumer consumer) {
        chunks.forEach((chunkNo, chunk) -> {
            for (int row = 0; row < RowChunk.ROW_COUNT; row++) {
                if (chunk.ends[row] > 0) {
                    consumer.accept((chunkNo << RowChunk.ROW_COUNT_SHIFT) + row, chunk.ends[row]);
                }
            }
        });
    }

    @FunctionalInterface
    interface EndConsumer {
        void accept(int queueNo, long end);
    }
}
