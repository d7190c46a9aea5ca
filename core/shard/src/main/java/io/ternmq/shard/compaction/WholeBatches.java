package io.ternmq.shard.compaction;

import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;

/**
 * Tells which messages are moved with their batch, still compressed. Those of a batch that compaction has thinned out
 * are moved singly, so that the removed values leave the disk. Not thread-safe.
 */
public final class WholeBatches {
    private static final int ENTRIES_PER_COPY = 256;

    private final IndexEntries scratch = new IndexEntries(ENTRIES_PER_COPY);
    private long position = -1;
    private boolean isWhole;

    /** Remembers the result for the last batch until {@link #forget}. */
    public boolean include(QueueIndex queues, int queueNo, IndexEntries entries, int i) {
        if (entries.recordPosition(i) != position) {
            position = entries.recordPosition(i);
            isWhole = entries.isBatched(i) && queues.isBatchWhole(queueNo, entries, i, scratch);
        }
        return isWhole;
    }

    public void forget() {
        position = -1;
    }
}
