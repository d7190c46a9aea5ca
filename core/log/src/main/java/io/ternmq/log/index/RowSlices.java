package io.ternmq.log.index;

import io.ternmq.log.storage.SliceInput;
import io.ternmq.log.storage.SliceOutput;
import io.ternmq.protocol.codec.Varints;
import java.util.BitSet;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Serialises the rows of one group for a checkpoint. Unused rows are omitted.
 * <pre>
 *   row count u32 | rows: number in the group, end, end - min hint, first ordinal, block count, block handles
 *                 | number of rows with moved messages | for each: number in the group, offset from which positions ascend
 * </pre>
 * A row's numbers are varints, lowest seven bits first. A missing block has the handle 2^31. Older checkpoints end
 * after the rows.
 */
final class RowSlices {
    private static final long MISSING_BLOCK = 1L << 31;

    private final Blocks blocks;
    private final BitSet[] usedBlocks;

    RowSlices(Blocks blocks) {
        this.blocks = blocks;
        this.usedBlocks = new BitSet[BlockSize.COUNT];
        for (int i = 0; i < usedBlocks.length; i++) {
            usedBlocks[i] = new BitSet();
        }
    }

    /** Returns, for each size, the numbers of the blocks that restored rows reference. */
    BitSet[] usedBlocks() {
        return usedBlocks;
    }

    static void write(@Nullable RowGroup group, SliceOutput out) {
        if (group == null) {
            out.writeInt(0);
            return;
        }
        out.writeInt(forEachRow(group, RowChunk::end, (chunk, number) -> {}));
        forEachRow(group, RowChunk::end, (chunk, number) -> writeRow(chunk, number, out));
        writeNumber(out, forEachRow(group, RowChunk::ascendingFrom, (chunk, number) -> {}));
        forEachRow(group, RowChunk::ascendingFrom, (chunk, number) -> {
            writeNumber(out, number);
            writeNumber(out, chunk.ascendingFrom(number & RowChunk.ROW_MASK));
        });
    }

    private interface Field {
        long of(RowChunk chunk, int row);
    }

    /**
     * Calls the action for each row in which the given field is positive, passing the row's chunk and its index in the
     * group. Returns the number of such rows.
     */
    private static int forEachRow(RowGroup group, Field field, ObjIntConsumer<RowChunk> action) {
        int count = 0;
        for (int first = 0; first < RowGroup.ROW_COUNT; first += RowChunk.ROW_COUNT) {
            RowChunk chunk = group.chunkOf(first);
            for (int row = 0; chunk != null && row < RowChunk.ROW_COUNT; row++) {
                if (field.of(chunk, row) > 0) {
                    action.accept(chunk, first + row);
                    count++;
                }
            }
        }
        return count;
    }

    private static void writeRow(RowChunk chunk, int number, SliceOutput out) {
        int row = number & RowChunk.ROW_MASK;
        writeNumber(out, number);
        writeNumber(out, chunk.end(row));
        writeNumber(out, chunk.end(row) - chunk.minHint(row));
        writeNumber(out, chunk.firstOrdinal(row));
        writeNumber(out, chunk.blockCount(row));
        for (int i = 0; i < chunk.blockCount(row); i++) {
            int block = chunk.block(row, chunk.firstOrdinal(row) + i);
            writeNumber(out, block == Blocks.NONE ? MISSING_BLOCK : block);
        }
    }

    /**
     * Restores the rows of an empty group.
     *
     * @throws CorruptIndexException if a row references a block that is missing, corrupt or owned by another queue
     */
    void restore(RowGroup group, int firstQueueNo, SliceInput in) throws CorruptIndexException {
        for (int left = in.readInt(); left > 0; left--) {
            int number = (int) requireAtMost(RowGroup.ROW_MASK, readNumber(in));
            long end = requireAtMost(BlockOrdinals.OFFSET_MAX, readNumber(in));
            long minHint = end - requireAtMost(end, readNumber(in));
            long firstOrdinal = readNumber(in);
            int blockCount = (int) requireAtMost(Integer.MAX_VALUE, readNumber(in));
            requireCovered(minHint, end, firstOrdinal, blockCount);
            RowChunk chunk = group.chunkToWrite(number);
            int row = number & RowChunk.ROW_MASK;
            chunk.reset(row, end);
            for (int i = 0; i < blockCount; i++) {
                int handle = claimBlock(firstQueueNo + number, firstOrdinal + i, readNumber(in));
                requireValid(handle, firstOrdinal + i, minHint, end);
                if (i == 0) {
                    chunk.beginAt(row, minHint, firstOrdinal, handle);
                } else {
                    chunk.addBlock(row, handle);
                }
            }
            chunk.publishEnd(row, end);
        }
        if (in.remaining() > 0) {
            restoreMoved(group, in);
        }
    }

    private static void restoreMoved(RowGroup group, SliceInput in) throws CorruptIndexException {
        for (long left = readNumber(in); left > 0; left--) {
            int number = (int) requireAtMost(RowGroup.ROW_MASK, readNumber(in));
            RowChunk chunk = group.chunkToWrite(number);
            int row = number & RowChunk.ROW_MASK;
            chunk.ascendingFrom(row, requireAtMost(chunk.end(row), readNumber(in)));
        }
    }

    /**
     * Reads only the end offsets.
     *
     * @param ends receives the end offset of each row in the slice
     */
    static void readEnds(SliceInput in, long[] ends) throws CorruptIndexException {
        for (int left = in.readInt(); left > 0; left--) {
            int row = (int) requireAtMost(RowGroup.ROW_MASK, readNumber(in));
            ends[row] = requireAtMost(BlockOrdinals.OFFSET_MAX, readNumber(in));
            readNumber(in);
            readNumber(in);
            for (long blocksLeft = readNumber(in); blocksLeft > 0; blocksLeft--) {
                readNumber(in);
            }
        }
    }

    private int claimBlock(int queueNo, long ordinal, long number) throws CorruptIndexException {
        if (number == MISSING_BLOCK) {
            return Blocks.NONE;
        }
        int handle = (int) number;
        if (!blocks.contains(handle)
                || !BlockOrdinals.fits(Blocks.sizeOf(handle), ordinal)
                || blocks.owner(handle) != BlockLayout.owner(queueNo, ordinal)
                || BlockAllocator.mark(usedBlocks, handle)) {
            throw new CorruptIndexException(
                    "index files: block " + handle + " is not block " + ordinal + " of queue " + queueNo);
        }
        return handle;
    }

    private void requireValid(int handle, long ordinal, long from, long end) throws CorruptIndexException {
        long first = BlockOrdinals.firstOffset(ordinal);
        int fromSlot = (int) Math.max(0, from - first);
        int endSlot = (int) Math.min(BlockOrdinals.sizeOf(ordinal).entryCount(), end - first);
        if (handle != Blocks.NONE && !blocks.restore(handle, fromSlot, endSlot)) {
            throw new CorruptIndexException("index files: an entry of block " + handle + " is corrupt");
        }
    }

    private static void requireCovered(long minHint, long end, long firstOrdinal, int blockCount)
            throws CorruptIndexException {
        boolean covered = blockCount == 0
                ? minHint == end
                : minHint < end
                        && BlockOrdinals.ordinalOf(minHint) >= firstOrdinal
                        && BlockOrdinals.ordinalOf(end - 1) == firstOrdinal + blockCount - 1;
        if (!covered) {
            throw new CorruptIndexException("checkpoint: a row with offsets " + minHint + ".." + end + " in "
                    + blockCount + " blocks from " + firstOrdinal + " on");
        }
    }

    private static long requireAtMost(long max, long value) throws CorruptIndexException {
        if (value < 0 || value > max) {
            throw new CorruptIndexException("checkpoint: " + value + " in a row (expected: 0.." + max + ")");
        }
        return value;
    }

    private static void writeNumber(SliceOutput out, long value) {
        Varints.write(out::writeByte, value);
    }

    private static long readNumber(SliceInput in) {
        return Varints.read(in::readByte);
    }
}
