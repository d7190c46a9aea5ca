package io.ternmq.log.index;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of all queues. A row holds the index state of one queue. Rows are kept in a two-level table of groups and
 * chunks. Queue numbers are never reused, so chunks and groups are released once their queues are dropped. The shard
 * thread writes; any thread may look up chunks.
 */
final class QueueRows implements AutoCloseable {
    private volatile AtomicReferenceArray<@Nullable RowGroup> groups = new AtomicReferenceArray<>(0);

    /** Returns a number that is higher than the number of every queue that has a row. */
    long endQueueNo() {
        return Math.min(1L << (Integer.SIZE - 1), (long) groups.length() << RowGroup.ROW_COUNT_SHIFT);
    }

    /** Returns the first queue number of each group, ascending. */
    int[] groupStarts() {
        AtomicReferenceArray<@Nullable RowGroup> all = groups;
        return IntStream.range(0, all.length())
                .filter(groupNo -> all.getAcquire(groupNo) != null)
                .map(groupNo -> groupNo << RowGroup.ROW_COUNT_SHIFT)
                .toArray();
    }

    @Nullable
    RowGroup groupOf(int queueNo) {
        AtomicReferenceArray<@Nullable RowGroup> all = groups;
        int groupNo = groupNoOf(queueNo);
        return groupNo < all.length() ? all.getAcquire(groupNo) : null;
    }

    /**
     * Returns the chunk with the queue's row. Returns null if every queue of that chunk is dropped or was never
     * written.
     */
    @Nullable
    RowChunk chunkOf(int queueNo) {
        RowGroup group = groupOf(queueNo);
        return group == null ? null : group.chunkOf(queueNo);
    }

    /**
     * Returns whether the queue's state, as restored from the checkpoint, already includes the record at this position.
     * Writer thread only.
     */
    boolean isRestored(int queueNo, long position) {
        RowGroup group = groupOf(queueNo);
        return group != null && position < group.stamp();
    }

    /** Returns the queue's chunk, creating it if necessary. Writer thread only. */
    RowChunk chunkToWrite(int queueNo) {
        return groupToWrite(queueNo).chunkToWrite(queueNo);
    }

    RowGroup groupToWrite(int queueNo) {
        RowGroup group = groupOf(queueNo);
        return group == null ? addGroup(groupNoOf(queueNo)) : group;
    }

    private RowGroup addGroup(int groupNo) {
        AtomicReferenceArray<@Nullable RowGroup> all = groups;
        if (groupNo >= all.length()) {
            var grown = new AtomicReferenceArray<@Nullable RowGroup>(groupNo + 1 + groupNo / 2);
            for (int i = 0; i < all.length(); i++) {
                grown.setPlain(i, all.getPlain(i));
            }
            groups = grown;
        }
        RowGroup added = new RowGroup();
        groups.setRelease(groupNo, added);
        return added;
    }

    /**
     * Releases the queue's chunk and group if they hold no row. A released group loses the log position at which it was
     * checkpointed, so call this only after replay has passed that position. Writer thread only.
     */
    void releaseIfUnused(int queueNo) {
        RowGroup group = groupOf(queueNo);
        if (group != null) {
            group.releaseIfUnused(queueNo);
            if (group.chunkCount() == 0) {
                groups.setRelease(groupNoOf(queueNo), null);
            }
        }
    }

    private static int groupNoOf(int queueNo) {
        if (queueNo < 0) {
            throw new IllegalArgumentException("queueNo: " + queueNo + " (expected: 0 or more)");
        }
        return queueNo >>> RowGroup.ROW_COUNT_SHIFT;
    }

    /** Frees the rows; no thread may be reading them. */
    @Override
    public void close() {
        for (int start : groupStarts()) {
            groupToWrite(start).close();
        }
        groups = new AtomicReferenceArray<>(0);
    }
}
