package io.ternmq.log.index;

import io.ternmq.log.storage.SliceInput;
import io.ternmq.log.storage.SliceOutput;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import org.agrona.collections.IntArrayList;

/**
 * Allocates and frees index blocks. Shard thread only, except for {@link #isLow}.
 *
 * <p>A freed block is not reused until both retained checkpoints record it as free. Otherwise, after a restart from
 * one of those checkpoints, a queue's row (its in-memory index state) could reference a block that now holds another
 * queue's entries.
 *
 * <p>Rows are checkpointed incrementally, so only a checkpoint that began after a block was freed is sure to record
 * the block as free. A freed block is therefore tagged with the number of the last checkpoint begun. The block becomes
 * reusable once the older of the two retained checkpoints has a higher number than the tag.
 */
final class BlockAllocator {
    /** In practice, a single command allocates at most this many index blocks of each size. */
    static final int COMMAND_BLOCKS = 16;

    private static final long NONE_YET = -1;

    private final Blocks blocks;
    private final FreeBlocks[] freeNumbers = new FreeBlocks[BlockSize.COUNT];
    private final Deque<FreedBlocks> waiting = new ArrayDeque<>();
    private volatile int lowSizes;
    private long begunCheckpoint = NONE_YET;
    private long newerRetainedCheckpoint = NONE_YET;
    private long olderRetainedCheckpoint = NONE_YET;

    /** The blocks that were freed after the given checkpoint began and before the next one began. */
    private record FreedBlocks(long begunCheckpoint, IntArrayList handles) {}

    /** Hands out the lowest number first, so that the last files become free. */
    private static final class FreeBlocks {
        final BitSet numbers = new BitSet();
        int count;
        int lowerBound;

        void add(int begin, int end) {
            numbers.set(begin, end);
            count += end - begin;
            lowerBound = Math.min(lowerBound, begin);
        }

        void remove(int begin, int end) {
            numbers.clear(begin, end);
            count -= end - begin;
        }

        int take() {
            lowerBound = numbers.nextSetBit(lowerBound);
            remove(lowerBound, lowerBound + 1);
            return lowerBound;
        }
    }

    BlockAllocator(Blocks blocks) {
        this.blocks = blocks;
        for (int i = 0; i < freeNumbers.length; i++) {
            freeNumbers[i] = new FreeBlocks();
        }
    }

    /** Allocates a block to the owner and returns its handle. The block's entries are not cleared. */
    int allocate(BlockSize size, long owner) throws IOException {
        if (freeNumbers[size.code()].count == 0) {
            grow(size);
        }
        int handle = takeFree(size);
        blocks.putOwner(handle, owner);
        return handle;
    }

    /** Returns the handle of the lowest free block, which must exist. */
    int takeFree(BlockSize size) {
        int handle = Blocks.handle(size, freeNumbers[size.code()].take());
        updateLowFlag(size);
        return handle;
    }

    private void grow(BlockSize size) throws IOException {
        int begin = blocks.of(size).grow() << size.fileShift();
        freeNumbers[size.code()].add(begin, begin + size.blocksPerFile());
    }

    /**
     * Returns how many files' worth of blocks are free beyond a reserve: one file, and a quarter of the other blocks.
     * The reserve keeps a steady load from creating and deleting files.
     */
    int surplusFileCount(BlockSize size) {
        return surplusFileCount(size, freeNumbers[size.code()].count);
    }

    /** Returns whether a file is surplus, or will be once the waiting blocks are free. */
    boolean expectsSurplus() {
        int[] waitingCounts = new int[BlockSize.COUNT];
        for (FreedBlocks freed : waiting) {
            freed.handles.forEachOrderedInt(
                    handle -> waitingCounts[Blocks.sizeOf(handle).code()]++);
        }
        return Arrays.stream(BlockSize.values())
                .anyMatch(size ->
                        surplusFileCount(size, freeNumbers[size.code()].count + waitingCounts[size.code()]) > 0);
    }

    private int surplusFileCount(BlockSize size, int freeCount) {
        int takenCount = (blocks.of(size).fileCount() << size.fileShift()) - freeCount;
        return Math.max(0, (freeCount - takenCount / 4) / size.blocksPerFile() - 1);
    }

    /** Removes a file if all its blocks are free, and returns whether it did. */
    boolean removeIfFree(BlockSize size, int fileNumber) {
        FreeBlocks free = freeNumbers[size.code()];
        int begin = fileNumber << size.fileShift();
        int end = begin + size.blocksPerFile();
        if (free.numbers.nextClearBit(begin) < end) {
            return false;
        }
        free.remove(begin, end);
        blocks.of(size).remove(fileNumber);
        return true;
    }

    /** Creates files until each block size has enough free blocks for one command. */
    void reserveBlocks() throws IOException {
        for (BlockSize size : BlockSize.values()) {
            boolean isUsed = size != BlockSize.RUNS || blocks.of(size).endFileNumber() > 0;
            if (isUsed && freeNumbers[size.code()].count < COMMAND_BLOCKS) {
                grow(size);
            }
        }
    }

    /** Signals the maintenance thread to preallocate the next file; a late signal only delays the writer. */
    private void updateLowFlag(BlockSize size) {
        int bit = 1 << size.code();
        boolean isLow = freeNumbers[size.code()].count < size.blocksPerFile() / 4;
        int known = lowSizes;
        if (isLow != ((known & bit) != 0)) {
            lowSizes = isLow ? known | bit : known & ~bit;
        }
    }

    /** Returns whether another file of that size will be needed soon. Thread-safe. */
    boolean isLow(BlockSize size) {
        return (lowSizes & 1 << size.code()) != 0;
    }

    /** Queues an unreferenced block for reuse. */
    void free(int handle) {
        FreedBlocks last = waiting.peekLast();
        if (last == null || last.begunCheckpoint != begunCheckpoint) {
            last = new FreedBlocks(begunCheckpoint, new IntArrayList());
            waiting.addLast(last);
        }
        last.handles.addInt(handle);
    }

    /**
     * Called before a checkpoint's first slice is written. Checkpoint numbers never decrease, but a number may repeat
     * when a checkpoint is retried.
     */
    void checkpointBegun(long number) {
        if (number < begunCheckpoint) {
            throw new IllegalArgumentException(
                    "checkpoint: " + number + " (expected: at least " + begunCheckpoint + ")");
        }
        begunCheckpoint = number;
    }

    /**
     * Called when a checkpoint completes. This checkpoint and the previous one are retained; older checkpoints are
     * deleted.
     */
    void checkpointCompleted(long number) {
        if (number < newerRetainedCheckpoint || number > begunCheckpoint) {
            throw new IllegalArgumentException(
                    "checkpoint: " + number + " (expected: " + newerRetainedCheckpoint + ".." + begunCheckpoint + ")");
        }
        if (number == newerRetainedCheckpoint) {
            // This checkpoint replaces one with the same number, so the older retained checkpoint stays the same.
            return;
        }
        olderRetainedCheckpoint = newerRetainedCheckpoint;
        newerRetainedCheckpoint = number;
        FreedBlocks first = waiting.peekFirst();
        while (first != null && first.begunCheckpoint < olderRetainedCheckpoint) {
            first.handles.forEachOrderedInt(this::makeFree);
            waiting.removeFirst();
            first = waiting.peekFirst();
        }
    }

    private void makeFree(int handle) {
        BlockSize size = Blocks.sizeOf(handle);
        freeNumbers[size.code()].add(Blocks.numberOf(handle), Blocks.numberOf(handle) + 1);
        updateLowFlag(size);
    }

    /** Returns the number of freed blocks still waiting for checkpoints. */
    int waitingCount() {
        return waiting.stream().mapToInt(freed -> freed.handles.size()).sum();
    }

    /**
     * Writes the list of blocks waiting for reuse. The list must be the last part of the index that is written to a
     * checkpoint. A block freed during the checkpoint may be missing from its queue's saved state, so the list must
     * include that block.
     */
    void write(SliceOutput out) {
        out.writeLong(begunCheckpoint);
        out.writeInt(waiting.size());
        for (FreedBlocks freed : waiting) {
            out.writeLong(freed.begunCheckpoint);
            out.writeInt(freed.handles.size());
            for (int i = 0; i < freed.handles.size(); i++) {
                out.writeInt(freed.handles.getInt(i));
            }
        }
    }

    /** Reads what {@link #write} wrote. {@link #rebuildFreeLists} must follow. */
    void restore(SliceInput in) {
        begunCheckpoint = in.readLong();
        newerRetainedCheckpoint = begunCheckpoint;
        for (int left = in.readInt(); left > 0; left--) {
            FreedBlocks freed = new FreedBlocks(in.readLong(), new IntArrayList());
            for (int handlesLeft = in.readInt(); handlesLeft > 0; handlesLeft--) {
                int handle = in.readInt();
                if (blocks.contains(handle)) { // its file may have been deleted since
                    freed.handles.addInt(handle);
                }
            }
            waiting.addLast(freed);
        }
    }

    /** Restores only the checkpoint number, so that later numbers keep increasing. */
    void restoreNumber(SliceInput in) {
        begunCheckpoint = in.readLong();
    }

    /**
     * Rebuilds the free lists after a restore. A block is free if no queue's row references it and it is not waiting
     * for reuse. A block that is both referenced and waiting was freed after its row was written to the checkpoint;
     * replay frees that block again.
     *
     * @param used for each size, the numbers of the blocks referenced by rows
     */
    void rebuildFreeLists(BitSet[] used) {
        BitSet[] taken = new BitSet[used.length];
        for (BlockSize size : BlockSize.values()) {
            taken[size.code()] = (BitSet) used[size.code()].clone();
        }
        for (FreedBlocks freed : waiting) {
            freed.handles.removeIfInt(handle -> isMarked(used, handle));
            freed.handles.forEachOrderedInt(handle -> mark(taken, handle));
        }
        for (BlockSize size : BlockSize.values()) {
            var free = new FreeBlocks();
            for (int number = 0; number < blocks.of(size).endFileNumber() << size.fileShift(); number++) {
                if (!taken[size.code()].get(number) && blocks.contains(Blocks.handle(size, number))) {
                    free.add(number, number + 1);
                }
            }
            freeNumbers[size.code()] = free;
        }
    }

    /** Marks the block and returns whether it was already marked. */
    static boolean mark(BitSet[] marks, int handle) {
        boolean marked = isMarked(marks, handle);
        marks[Blocks.sizeOf(handle).code()].set(Blocks.numberOf(handle));
        return marked;
    }

    private static boolean isMarked(BitSet[] marks, int handle) {
        return marks[Blocks.sizeOf(handle).code()].get(Blocks.numberOf(handle));
    }
}
