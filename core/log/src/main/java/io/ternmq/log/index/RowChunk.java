package io.ternmq.log.index;

import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The off-heap rows of 64 consecutively numbered queues, 40 bytes each; the unit in which rows are allocated and
 * released. The shard thread writes, and any thread reads.
 * <pre>
 *   0          8            16                           24                                36        40
 *   +----------+------------+----------------------------+-----------+---------+-----------+---------+
 *   | end      | min hint   | first ordinal, block count | block     | block   | block     | version |
 *   +----------+------------+----------------------------+-----------+---------+-----------+---------+
 * </pre>
 * A row holds up to three block handles inline. A longer list is kept in a side array, as is, for a queue with moved
 * messages, the offset from which its positions ascend.
 *
 * <p><b>Why readers need no lock.</b> Each row is a seqlock. Its version is odd while the writer changes anything but
 * the end, or overwrites the entry of a moved message ({@link #beginChange}, {@link #endChange}). A reader gets an
 * even version ({@link #stableVersion}), reads the row and entries, and retries if the version has changed
 * ({@link #validate}).
 *
 * <p>This also proves that the blocks read still belonged to the queue, because the writer changes the owner's row
 * before a block can be reused. The writer's program order is: version (odd), release fence, row, version (even,
 * release), ..., entries of the next owner. A reader that saw any byte of the next owner's entries and then passes its
 * acquire fence must therefore see the new version.
 *
 * <p>Only two values change within a version. The end only grows; it is released after the entry it covers and
 * acquired before that entry is read. The ascending offset is cleared once no earlier entry is retained, and readers
 * may see that early or late. Entries before the end are overwritten only between versions, so they are never read
 * torn. Changes that span several versions are made only while there are no readers. Values read during a change are
 * meaningless but never point outside the mapped files, because a handle is released only after its file was added.
 */
final class RowChunk implements AutoCloseable {
    static final int ROW_COUNT_SHIFT = 6;
    static final int ROW_COUNT = 1 << ROW_COUNT_SHIFT;
    static final int ROW_MASK = ROW_COUNT - 1;

    private static final int END = 0;
    private static final int MIN_HINT = 8;
    private static final int SHAPE = 16;
    private static final int INLINE_BLOCKS = 24;
    private static final int INLINE_BLOCK_COUNT = 3;
    private static final int VERSION = INLINE_BLOCKS + INLINE_BLOCK_COUNT * Integer.BYTES;
    private static final int ROW_BYTES = VERSION + Integer.BYTES;

    private static final int BLOCK_COUNT_BITS = 24;
    private static final int BLOCK_COUNT_MAX = (1 << BLOCK_COUNT_BITS) - 1;
    private static final int LIST_CAPACITY_MIN = 8;
    private static final int SPINS_BEFORE_PARK = 100;
    private static final long PARK_NS = 1_000;

    private final UnsafeBuffer rows = new UnsafeBuffer(ByteBuffer.allocateDirect(ROW_COUNT * ROW_BYTES));
    private volatile @Nullable AtomicReferenceArray<@Nullable AtomicIntegerArray> lists;
    /**
     * For each row, the offset from which log positions ascend. Allocated only once compaction has relocated a message
     * of a queue in this chunk.
     */
    private volatile @Nullable AtomicLongArray ascendingFrom;

    /** Returns whether every row is dropped or was never written; such a chunk reads like a missing one. */
    boolean isUnused() {
        for (int row = 0; row < ROW_COUNT; row++) {
            if (end(row) > 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns the offset of the queue's next message. */
    long end(int row) {
        return rows.getLongAcquire(row * ROW_BYTES + END);
    }

    /**
     * Makes the queue's end offset visible to readers. All entries below that offset must already be written. Writer
     * thread only.
     */
    void publishEnd(int row, long end) {
        rows.putLongRelease(row * ROW_BYTES + END, end);
    }

    /**
     * Returns a lower bound for the first retained offset. The bound is never below the first offset that has an index
     * entry.
     */
    long minHint(int row) {
        return rows.getLong(row * ROW_BYTES + MIN_HINT);
    }

    /**
     * Returns the offset from which log positions ascend, or 0 if compaction has relocated no message of the queue.
     * Entries below that offset are all committed, but their positions may be unordered and their blocks may be
     * missing.
     */
    long ascendingFrom(int row) {
        AtomicLongArray current = ascendingFrom;
        return current == null ? 0 : current.getAcquire(row);
    }

    /**
     * Sets the offset from which log positions ascend. Writer thread only. Raise the offset only between
     * {@link #beginChange} and {@link #endChange}, or while there are no readers. Resetting it to 0 needs no such care
     * once all entries below it are deleted, because the reset then does not affect readers.
     */
    void ascendingFrom(int row, long offset) {
        AtomicLongArray current = ascendingFrom;
        if (current == null) {
            if (offset == 0) {
                return;
            }
            current = new AtomicLongArray(ROW_COUNT);
            ascendingFrom = current;
        }
        current.setRelease(row, offset);
    }

    long firstOrdinal(int row) {
        return rows.getLong(row * ROW_BYTES + SHAPE) >>> BLOCK_COUNT_BITS;
    }

    int blockCount(int row) {
        return (int) rows.getLong(row * ROW_BYTES + SHAPE) & BLOCK_COUNT_MAX;
    }

    /** Returns a block's handle, or {@link Blocks#NONE} if the ordinal is outside the list or the block was freed. */
    int block(int row, long ordinal) {
        long shape = rows.getLongAcquire(row * ROW_BYTES + SHAPE);
        long i = ordinal - (shape >>> BLOCK_COUNT_BITS);
        int count = (int) shape & BLOCK_COUNT_MAX;
        if (i < 0 || i >= count) {
            return Blocks.NONE;
        }
        int block = count <= INLINE_BLOCK_COUNT ? rows.getIntAcquire(inlineBlock(row, (int) i)) : listed(row, (int) i);
        // During a change a reader may get a neighbouring block; checking its size keeps the access in bounds.
        return BlockOrdinals.fits(Blocks.sizeOf(block), ordinal) ? block : Blocks.NONE;
    }

    private int listed(int row, int i) {
        AtomicReferenceArray<@Nullable AtomicIntegerArray> current = lists;
        AtomicIntegerArray list = current == null ? null : current.getAcquire(row);
        return list == null || i >= list.length() ? Blocks.NONE : list.getAcquire(i);
    }

    /** Spins until the row is not being changed, and returns its seqlock version, which is then even. */
    int stableVersion(int row) {
        int version = rows.getIntAcquire(row * ROW_BYTES + VERSION);
        for (int spins = 0; (version & 1) != 0; spins++) {
            if (spins < SPINS_BEFORE_PARK) {
                Thread.onSpinWait();
            } else {
                LockSupport.parkNanos(PARK_NS); // the writer was descheduled during the change
            }
            version = rows.getIntAcquire(row * ROW_BYTES + VERSION);
        }
        return version;
    }

    /** Returns whether everything read since {@link #stableVersion} is consistent and belongs to this queue. */
    boolean validate(int row, int version) {
        VarHandle.acquireFence();
        return rows.getInt(row * ROW_BYTES + VERSION) == version;
    }

    /** Makes new readers wait and current readers retry. Writer thread only. */
    void beginChange(int row) {
        rows.putInt(row * ROW_BYTES + VERSION, rows.getInt(row * ROW_BYTES + VERSION) + 1);
        VarHandle.releaseFence();
    }

    /** Writer thread only. */
    void endChange(int row) {
        rows.putIntRelease(row * ROW_BYTES + VERSION, rows.getInt(row * ROW_BYTES + VERSION) + 1);
    }

    /** Removes all blocks from the row; the next message gets offset {@code end}. Writer thread only. */
    void reset(int row, long end) {
        beginChange(row);
        rows.putLong(row * ROW_BYTES + END, end);
        rows.putLong(row * ROW_BYTES + MIN_HINT, end);
        rows.putLong(row * ROW_BYTES + SHAPE, 0);
        clearList(row);
        ascendingFrom(row, 0);
        endChange(row);
    }

    /** Writer thread only. */
    void raiseMinHint(int row, long offset) {
        beginChange(row);
        rows.putLong(row * ROW_BYTES + MIN_HINT, offset);
        endChange(row);
    }

    /** Sets the first block of an empty row; offsets before {@code minHint} do not exist. Writer thread only. */
    void beginAt(int row, long minHint, long ordinal, int handle) {
        beginChange(row);
        rows.putLong(row * ROW_BYTES + END, minHint);
        rows.putLong(row * ROW_BYTES + MIN_HINT, minHint);
        rows.putIntRelease(inlineBlock(row, 0), handle);
        rows.putLongRelease(row * ROW_BYTES + SHAPE, ordinal << BLOCK_COUNT_BITS | 1);
        endChange(row);
    }

    /** Appends a block to the row. Writer thread only. */
    void addBlock(int row, int handle) {
        int count = blockCount(row);
        if (count == BLOCK_COUNT_MAX) {
            throw new IllegalStateException("blocks of a queue: " + count + " (expected: fewer)");
        }
        beginChange(row);
        if (count < INLINE_BLOCK_COUNT) {
            rows.putIntRelease(inlineBlock(row, count), handle);
        } else {
            appendToList(row, count, handle);
        }
        rows.putLongRelease(row * ROW_BYTES + SHAPE, firstOrdinal(row) << BLOCK_COUNT_BITS | (count + 1));
        endChange(row);
    }

    private void appendToList(int row, int count, int handle) {
        AtomicReferenceArray<@Nullable AtomicIntegerArray> all = lists;
        if (all == null) {
            all = new AtomicReferenceArray<>(ROW_COUNT);
            lists = all;
        }
        AtomicIntegerArray list = all.getPlain(row);
        if (list == null || count == list.length()) {
            list = copyOfBlocks(row, 0, count, Math.max(LIST_CAPACITY_MIN, count + (count >> 1)));
            all.setRelease(row, list);
        }
        list.setRelease(count, handle);
    }

    /**
     * Sets the handle at this ordinal in the row's block list. The handle may be {@link Blocks#NONE}. Writer thread
     * only.
     */
    void replaceBlock(int row, long ordinal, int handle) {
        int i = (int) (ordinal - firstOrdinal(row));
        beginChange(row);
        if (blockCount(row) <= INLINE_BLOCK_COUNT) {
            rows.putIntRelease(inlineBlock(row, i), handle);
        } else {
            Objects.requireNonNull(Objects.requireNonNull(lists).getPlain(row)).setRelease(i, handle);
        }
        endChange(row);
    }

    /**
     * Extends the row's block list towards lower offsets. Prepends {@code handle}, and marks the blocks between it and
     * the previous first block as missing. Writer thread only, and only while there are no readers, because the row's
     * end offset is temporarily too low.
     */
    void extendDown(int row, long minHint, long ordinal, int handle) {
        long end = end(row);
        long oldFirst = firstOrdinal(row);
        int oldCount = blockCount(row);
        long rising = ascendingFrom(row);
        int[] old = new int[oldCount];
        for (int i = 0; i < oldCount; i++) {
            old[i] = block(row, oldFirst + i);
        }
        reset(row, end);
        beginAt(row, minHint, ordinal, handle);
        for (long missing = ordinal + 1; missing < oldFirst; missing++) {
            addBlock(row, Blocks.NONE);
        }
        for (int each : old) {
            addBlock(row, each);
        }
        publishEnd(row, end);
        ascendingFrom(row, rising);
    }

    /** Writer thread only, and only without readers. */
    void lowerMinHint(int row, long offset) {
        rows.putLong(row * ROW_BYTES + MIN_HINT, offset);
    }

    private AtomicIntegerArray copyOfBlocks(int row, int from, int to, int capacity) {
        long firstOrdinal = firstOrdinal(row);
        AtomicIntegerArray copy = new AtomicIntegerArray(capacity);
        for (int i = from; i < to; i++) {
            copy.setPlain(i - from, block(row, firstOrdinal + i));
        }
        return copy;
    }

    /**
     * Removes leading blocks, leaving at least one. No entry before {@code minHint} may be retained. Writer thread
     * only.
     */
    void removeFirst(int row, int removedCount, long minHint) {
        int leftCount = blockCount(row) - removedCount;
        AtomicIntegerArray left =
                copyOfBlocks(row, removedCount, blockCount(row), Math.max(leftCount, LIST_CAPACITY_MIN));
        beginChange(row);
        rows.putLong(row * ROW_BYTES + MIN_HINT, minHint);
        rows.putLongRelease(
                row * ROW_BYTES + SHAPE, (firstOrdinal(row) + removedCount) << BLOCK_COUNT_BITS | leftCount);
        if (leftCount > INLINE_BLOCK_COUNT) {
            Objects.requireNonNull(lists).setRelease(row, left);
        } else {
            for (int i = 0; i < leftCount; i++) {
                rows.putIntRelease(inlineBlock(row, i), left.getPlain(i));
            }
            clearList(row);
        }
        endChange(row);
    }

    private void clearList(int row) {
        AtomicReferenceArray<@Nullable AtomicIntegerArray> current = lists;
        if (current != null) {
            current.setRelease(row, null);
        }
    }

    private static int inlineBlock(int row, int i) {
        return row * ROW_BYTES + INLINE_BLOCKS + i * Integer.BYTES;
    }

    @Override
    public void close() {
        BufferUtil.free(rows);
    }
}
