package io.ternmq.log.index;

import java.util.BitSet;

/**
 * The readers' view of the queues: the committed entries whose records are not deleted. Thread-safe; {@link RowChunk}
 * describes the lock-free protocol.
 *
 * <p>Log positions never decrease within a queue, including those of holes, so the min and max offsets are found by
 * binary search.
 *
 * <p>If compaction has relocated messages of a queue, positions ascend only from the offset
 * {@link RowChunk#ascendingFrom}. Entries below that offset are all committed. Deleted entries among them are skipped
 * one by one, or block by block after a sweep has freed their blocks. Until that sweep, the min offset is only a lower
 * bound.
 */
final class QueueViews {
    /** Placeholder for a read that raced with a row change; the result is discarded. */
    private static final long ANY = 0;

    /** Maximum number of deleted entries skipped in one step. The reader sees any further deleted entries as holes. */
    private static final int SKIPPED_MAX = 1 << 16;

    private final QueueRows rows;
    private final Blocks blocks;
    private final LogBounds bounds;
    private final ActiveReaders readers;

    QueueViews(QueueRows rows, Blocks blocks, LogBounds bounds, ActiveReaders readers) {
        this.readers = readers;
        this.rows = rows;
        this.blocks = blocks;
        this.bounds = bounds;
    }

    long minOffset(int queueNo) {
        RowChunk chunk = rows.chunkOf(queueNo);
        if (chunk == null) {
            return 0;
        }
        int row = queueNo & RowChunk.ROW_MASK;
        int reader = readers.enter();
        try {
            while (true) {
                int version = chunk.stableVersion(row);
                long left = bounds.hasStoredStarts() ? 0 : minOffset(chunk, row, chunk.end(row));
                long retained = Math.max(left, bounds.firstOffset(queueNo));
                long min = Math.min(retained, maxOffset(chunk, row, chunk.end(row)));
                if (chunk.validate(row, version)) {
                    return min;
                }
            }
        } finally {
            readers.exit(reader);
        }
    }

    long trimmedOffset(int queueNo) {
        return Math.min(bounds.firstOffset(queueNo), maxOffset(queueNo));
    }

    long maxOffset(int queueNo) {
        RowChunk chunk = rows.chunkOf(queueNo);
        if (chunk == null) {
            return 0;
        }
        int row = queueNo & RowChunk.ROW_MASK;
        int reader = readers.enter();
        try {
            while (true) {
                int version = chunk.stableVersion(row);
                long max = maxOffset(chunk, row, chunk.end(row));
                if (chunk.validate(row, version)) {
                    return max;
                }
            }
        } finally {
            readers.exit(reader);
        }
    }

    int copy(int queueNo, long fromOffset, int countMax, IndexEntries dst) {
        long trimmedOffset = rows.chunkOf(queueNo) == null ? fromOffset : bounds.firstOffset(queueNo);
        return copyWithTrimmed(queueNo, Math.max(fromOffset, trimmedOffset), countMax, dst);
    }

    /** Also copies the entries that a purge or the topic's retention hides. */
    int copyWithTrimmed(int queueNo, long fromOffset, int countMax, IndexEntries dst) {
        dst.begin(fromOffset);
        RowChunk chunk = rows.chunkOf(queueNo);
        if (chunk == null) {
            return 0;
        }
        int row = queueNo & RowChunk.ROW_MASK;
        int limit = Math.min(countMax, dst.capacity());
        int reader = readers.enter();
        try {
            while (true) {
                int version = chunk.stableVersion(row);
                copy(chunk, row, fromOffset, limit, dst);
                if (chunk.validate(row, version)) {
                    return dst.count();
                }
            }
        } finally {
            readers.exit(reader);
        }
    }

    private void copy(RowChunk chunk, int row, long fromOffset, int countMax, IndexEntries dst) {
        long end = chunk.end(row);
        IndexEntries.Range range = new IndexEntries.Range(bounds.deleted(), bounds.committedPosition());
        long offset = firstPresent(chunk, row, fromOffset, end, dst);
        while (offset < end && dst.count() < countMax) {
            long ordinal = BlockOrdinals.ordinalOf(offset);
            int block = chunk.block(row, ordinal);
            if (block == Blocks.NONE) {
                return;
            }
            int slot = (int) (offset - BlockOrdinals.firstOffset(ordinal));
            int wanted = (int) Math.min(
                    Math.min(BlockOrdinals.sizeOf(ordinal).entryCount() - slot, end - offset), countMax - dst.count());
            int copied = blocks.copy(block, slot, wanted, range, dst);
            if (copied < wanted) {
                return;
            }
            offset += copied;
        }
    }

    /** Like {@link #firstRetained}, and also skips about {@link #SKIPPED_MAX} removed messages at most. */
    private long firstPresent(RowChunk chunk, int row, long fromOffset, long end, IndexEntries dst) {
        long offset = firstRetained(chunk, row, fromOffset, end, dst);
        while (dst.skippedCount() < SKIPPED_MAX) {
            int removedCount = removedCount(chunk, row, offset, end);
            if (removedCount == 0) {
                break;
            }
            int skippedCount = dst.skippedCount() + removedCount;
            offset = firstRetained(chunk, row, offset + removedCount, end, dst);
            dst.skipped(dst.skippedCount() + skippedCount);
        }
        return offset;
    }

    /** Counts the consecutive removed messages from an offset on, within its block. */
    private int removedCount(RowChunk chunk, int row, long offset, long end) {
        if (offset >= end) {
            return 0;
        }
        long ordinal = BlockOrdinals.ordinalOf(offset);
        int block = chunk.block(row, ordinal);
        int countMax = (int) (Math.min(end, BlockOrdinals.firstOffset(ordinal + 1)) - offset);
        return block == Blocks.NONE
                ? 0
                : blocks.removedCount(block, (int) (offset - BlockOrdinals.firstOffset(ordinal)), countMax);
    }

    boolean isRemoved(int queueNo, long offset) {
        RowChunk chunk = rows.chunkOf(queueNo);
        int row = queueNo & RowChunk.ROW_MASK;
        int reader = readers.enter();
        try {
            while (chunk != null) {
                int version = chunk.stableVersion(row);
                boolean isRemoved = offset >= chunk.minHint(row)
                        && removedCount(chunk, row, offset, Math.min(offset + 1, chunk.end(row))) > 0;
                if (chunk.validate(row, version)) {
                    return isRemoved;
                }
            }
        } finally {
            readers.exit(reader);
        }
        return false;
    }

    /**
     * Sets the first offset of {@code dst} to {@code fromOffset}, or to the next retained offset if that message is
     * deleted. The common case needs no search.
     *
     * @return the start offset
     */
    private long firstRetained(RowChunk chunk, int row, long fromOffset, long end, IndexEntries dst) {
        long offset = Math.max(fromOffset, chunk.minHint(row));
        dst.begin(offset);
        if (offset >= end) {
            return offset;
        }
        if (offset >= chunk.ascendingFrom(row)) {
            dst.begin(skipAscending(chunk, row, offset, end));
        } else {
            skipDeleted(chunk, row, offset, dst);
        }
        return dst.firstOffset();
    }

    /**
     * Advances the first offset of {@code dst} past deleted entries, by at most {@link #SKIPPED_MAX}. Used in the
     * offset range where compaction has relocated messages.
     */
    private void skipDeleted(RowChunk chunk, int row, long fromOffset, IndexEntries dst) {
        long end = chunk.end(row);
        long movedEnd = Math.min(chunk.ascendingFrom(row), end);
        PositionRanges deleted = bounds.deleted();
        long offset = fromOffset;
        int skippedCount = 0;
        while (offset < movedEnd) {
            long ordinal = BlockOrdinals.ordinalOf(offset);
            int block = chunk.block(row, ordinal);
            if (block == Blocks.NONE) {
                offset = BlockOrdinals.firstOffset(ordinal + 1);
            } else if (skippedCount == SKIPPED_MAX
                    || !isDeleted(
                            deleted, blocks.position(block, (int) (offset - BlockOrdinals.firstOffset(ordinal))))) {
                break;
            } else {
                offset++;
                skippedCount++;
            }
        }
        dst.begin(offset < movedEnd ? offset : skipAscending(chunk, row, movedEnd, end));
        dst.skipped(skippedCount);
    }

    /** Among moved messages, a hole has position 0, which stays in the log if only later segments are freed. */
    private static boolean isDeleted(PositionRanges deleted, long position) {
        return position == 0 ? deleted.count() > 0 : deleted.contains(position);
    }

    /** Returns the first offset in a range with ascending positions whose record is not deleted, or else its end. */
    private long skipAscending(RowChunk chunk, int row, long from, long end) {
        PositionRanges deleted = bounds.deleted();
        long offset = from;
        while (offset < end && deleted.count() > 0) {
            long position = positionAt(chunk, row, offset);
            if (!deleted.contains(position)) {
                break;
            }
            offset = firstAtOrAfter(chunk, row, offset + 1, end, deleted.skip(position));
        }
        return offset;
    }

    /** Returns the removed offsets whose records are still in the log before a position. */
    BitSet stillStored(Removal removal, long beforePosition) {
        RowChunk chunk = rows.chunkOf(removal.queueNo());
        int row = removal.queueNo() & RowChunk.ROW_MASK;
        BitSet offsets = removal.offsets();
        int reader = readers.enter();
        try {
            while (chunk != null) {
                int version = chunk.stableVersion(row);
                PositionRanges deleted = bounds.deleted();
                var stored = new BitSet();
                for (int i = offsets.nextSetBit(0); i >= 0; i = offsets.nextSetBit(i + 1)) {
                    long offset = removal.firstOffset() + i;
                    long position = offset >= chunk.minHint(row) && offset < chunk.end(row)
                            ? positionAt(chunk, row, offset)
                            : 0;
                    stored.set(i, position > 0 && position < beforePosition && !deleted.contains(position));
                }
                if (chunk.validate(row, version)) {
                    return stored;
                }
            }
        } finally {
            readers.exit(reader);
        }
        return new BitSet();
    }

    private long minOffset(RowChunk chunk, int row, long end) {
        long min = chunk.minHint(row);
        return min < chunk.ascendingFrom(row) ? min : skipAscending(chunk, row, min, end);
    }

    /**
     * Returns an exclusive upper bound on the offsets of the queue's messages that are stored before the log position.
     */
    long endBefore(int queueNo, long position) {
        RowChunk chunk = rows.chunkOf(queueNo);
        if (chunk == null) {
            return 0;
        }
        int row = queueNo & RowChunk.ROW_MASK;
        int reader = readers.enter();
        try {
            while (true) {
                int version = chunk.stableVersion(row);
                long end = chunk.end(row);
                long found = endBefore(chunk, row, end, position);
                if (chunk.validate(row, version)) {
                    return found;
                }
            }
        } finally {
            readers.exit(reader);
        }
    }

    private long maxOffset(RowChunk chunk, int row, long end) {
        return endBefore(chunk, row, end, bounds.committedPosition());
    }

    /**
     * Finds the offset after the last entry before a position. That is usually near the end, so the search goes
     * backwards from there in doubling steps.
     */
    private long endBefore(RowChunk chunk, int row, long end, long position) {
        long low = Math.min(end, Math.max(chunk.minHint(row), chunk.ascendingFrom(row)));
        long high = end;
        for (long step = 1; high > low; step <<= 1) {
            long probe = Math.max(low, high - step);
            if (positionAt(chunk, row, probe) < position) {
                return firstAtOrAfter(chunk, row, probe + 1, high, position);
            }
            high = probe;
        }
        return low;
    }

    /** Returns the first offset in [low, high) whose entry is at or after {@code position}, or {@code high}. */
    long firstAtOrAfter(RowChunk chunk, int row, long low, long high, long position) {
        long first = low;
        long last = high;
        if (first < last && positionAt(chunk, row, first) >= position) {
            return first;
        }
        while (first < last) {
            long middle = (first + last) >>> 1;
            if (positionAt(chunk, row, middle) >= position) {
                last = middle;
            } else {
                first = middle + 1;
            }
        }
        return first;
    }

    long positionAt(RowChunk chunk, int row, long offset) {
        long ordinal = BlockOrdinals.ordinalOf(offset);
        int block = chunk.block(row, ordinal);
        return block == Blocks.NONE ? ANY : blocks.position(block, (int) (offset - BlockOrdinals.firstOffset(ordinal)));
    }

    /**
     * Returns the first retained offset, even if it is uncommitted. Returns the queue's end offset if nothing is
     * retained. Writer thread only, so it needs no version check.
     */
    long firstRetained(RowChunk chunk, int row) {
        return minOffset(chunk, row, chunk.end(row));
    }

    /**
     * Like {@link #firstRetained(RowChunk, int)}, for a queue whose messages compaction has relocated. The result is a
     * lower bound and may not be exact.
     *
     * @param scratch overwritten
     */
    long firstRetainedOfMoved(RowChunk chunk, int row, IndexEntries scratch) {
        skipDeleted(chunk, row, chunk.minHint(row), scratch);
        return scratch.firstOffset();
    }

    /**
     * Returns whether a block that ends before {@link RowChunk#ascendingFrom} has no retained entry. Writer thread only.
     */
    boolean isDeleted(RowChunk chunk, int row, long ordinal) {
        long offset = Math.max(chunk.minHint(row), BlockOrdinals.firstOffset(ordinal));
        long end = BlockOrdinals.firstOffset(ordinal + 1);
        PositionRanges deleted = bounds.deleted();
        while (offset < end && isDeleted(deleted, positionAt(chunk, row, offset))) {
            offset++;
        }
        return offset >= end;
    }
}
