package io.ternmq.log.index;

import java.util.stream.IntStream;

/**
 * Applies retention to the queue index incrementally: frees blocks whose records are all deleted, and
 * records each row's first retained offset. Shard thread only.
 */
final class QueueSweep {
    /** The work limit of a sweep is measured in queues. Scanning one block counts as this many queues. */
    private static final int ROWS_PER_BLOCK = 64;

    private final QueueRows rows;
    private final QueueViews views;
    private final BlockAllocator allocator;
    private final LogBounds bounds;
    private PositionRanges swept = PositionRanges.EMPTY;
    private PositionRanges pass = PositionRanges.EMPTY;
    private boolean isPassing;

    /** The ranges of the current pass that have appeared or grown since the last one. */
    private int[] changedRanges = {};

    private long nextQueueNo;
    /**
     * The next block to examine in the current queue; 0 at the start of a queue. Used only if compaction has relocated
     * messages of that queue.
     */
    private long nextOrdinal;

    private final IndexEntries scratch = new IndexEntries(1);

    QueueSweep(QueueRows rows, QueueViews views, BlockAllocator allocator, LogBounds bounds) {
        this.rows = rows;
        this.views = views;
        this.allocator = allocator;
        this.bounds = bounds;
    }

    /** Returns the number of rows examined, or 0 if all were swept since the last deletion. */
    int sweep(int rowCountMax) {
        if (!isPassing && !beginPass()) {
            return 0;
        }
        long end = rows.endQueueNo();
        int sweptCount = 0;
        while (nextQueueNo < end && sweptCount < rowCountMax) {
            RowChunk chunk = rows.chunkOf((int) nextQueueNo);
            int row = (int) nextQueueNo & RowChunk.ROW_MASK;
            if (chunk == null) {
                int missing = rows.groupOf((int) nextQueueNo) == null ? RowGroup.ROW_MASK : RowChunk.ROW_MASK;
                nextQueueNo = (nextQueueNo | missing) + 1;
                nextOrdinal = 0; // the chunk may have been released while one of its queues was partly swept
            } else if (sweepBlock(chunk, row)) {
                sweptCount += ROWS_PER_BLOCK;
            } else {
                sweepRow(chunk, row);
                nextOrdinal = 0;
                nextQueueNo++;
            }
            sweptCount++;
        }
        if (nextQueueNo >= end) {
            swept = pass;
            isPassing = false;
            nextQueueNo = 0;
        }
        return sweptCount;
    }

    private boolean beginPass() {
        pass = bounds.deleted();
        isPassing = !pass.equals(swept);
        if (isPassing) {
            changedRanges = IntStream.range(0, pass.count())
                    .filter(range -> pass.begin(range) > 0 && !swept.covers(pass.begin(range), pass.end(range)))
                    .toArray();
        }
        return isPassing;
    }

    /**
     * Extends the queue's unordered part over the whole blocks that a freed range has emptied behind a retained message,
     * because only that part may lack blocks.
     */
    private void includeEmptiedBlocks(RowChunk chunk, int row) {
        long end = chunk.end(row);
        long from = Math.max(views.firstRetained(chunk, row), chunk.ascendingFrom(row));
        long unorderedEnd = 0;
        for (int i = 0; i < changedRanges.length && from < end; i++) {
            long first = views.firstAtOrAfter(chunk, row, from, end, pass.begin(changedRanges[i]));
            from = views.firstAtOrAfter(chunk, row, first, end, pass.end(changedRanges[i]));
            long ordinal = BlockOrdinals.ordinalOf(from);
            if (ordinal > 0 && BlockOrdinals.firstOffset(ordinal - 1) >= first) {
                unorderedEnd = BlockOrdinals.firstOffset(ordinal);
            }
        }
        if (unorderedEnd > 0) {
            chunk.beginChange(row);
            chunk.ascendingFrom(row, unorderedEnd);
            chunk.endChange(row);
        }
    }

    /**
     * Examines the next block, and frees it if all its entries are deleted, even if earlier blocks are still in use.
     * Considers only blocks that lie entirely in the offset range where compaction has relocated messages.
     *
     * @return false if there are no more such blocks
     */
    private boolean sweepBlock(RowChunk chunk, int row) {
        if (nextOrdinal == 0 && changedRanges.length > 0 && chunk.blockCount(row) > 1) {
            includeEmptiedBlocks(chunk, row);
        }
        if (chunk.ascendingFrom(row) == 0) {
            return false;
        }
        long ordinal = Math.max(nextOrdinal, chunk.firstOrdinal(row));
        long end = chunk.firstOrdinal(row) + chunk.blockCount(row);
        while (ordinal < end && chunk.block(row, ordinal) == Blocks.NONE) {
            ordinal++;
        }
        nextOrdinal = ordinal + 1;
        if (ordinal >= end || BlockOrdinals.firstOffset(ordinal + 1) > chunk.ascendingFrom(row)) {
            return false;
        }
        if (views.isDeleted(chunk, row, ordinal)) {
            int block = chunk.block(row, ordinal);
            chunk.replaceBlock(row, ordinal, Blocks.NONE);
            allocator.free(block);
        }
        return true;
    }

    private void sweepRow(RowChunk chunk, int row) {
        int blockCount = chunk.blockCount(row);
        if (blockCount == 0) {
            return;
        }
        boolean moved = chunk.ascendingFrom(row) > 0;
        long min = moved ? views.firstRetainedOfMoved(chunk, row, scratch) : views.firstRetained(chunk, row);
        if (min == chunk.end(row)) {
            int[] freed = blocksOf(chunk, row, blockCount);
            chunk.reset(row, min);
            free(freed);
        } else if (min > chunk.minHint(row)) {
            removeBefore(chunk, row, min);
        }
        if (moved && min >= chunk.ascendingFrom(row)) {
            chunk.ascendingFrom(row, 0); // safe without a version change: readers get the same result with either value
        }
    }

    private void removeBefore(RowChunk chunk, int row, long min) {
        int removedCount = (int) (BlockOrdinals.ordinalOf(min) - chunk.firstOrdinal(row));
        if (removedCount == 0) {
            chunk.raiseMinHint(row, min);
            return;
        }
        int[] freed = blocksOf(chunk, row, removedCount);
        chunk.removeFirst(row, removedCount, min);
        free(freed);
    }

    /** Frees all blocks of a row; its next message gets offset 0. */
    void drop(RowChunk chunk, int row) {
        int[] freed = blocksOf(chunk, row, chunk.blockCount(row));
        chunk.reset(row, 0);
        free(freed);
    }

    private static int[] blocksOf(RowChunk chunk, int row, int count) {
        int[] handles = new int[count];
        for (int i = 0; i < count; i++) {
            handles[i] = chunk.block(row, chunk.firstOrdinal(row) + i);
        }
        return handles;
    }

    /** Call only after the row no longer references the blocks; see {@link RowChunk}. */
    private void free(int[] handles) {
        for (int handle : handles) {
            if (handle != Blocks.NONE) {
                allocator.free(handle);
            }
        }
    }
}
