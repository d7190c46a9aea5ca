package io.ternmq.log.index;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Queue;

/**
 * Updates index entries in place when compaction moves their messages, that is, copies them to the end of the log,
 * or removes them. Shard thread only.
 *
 * <p>An overwrite cannot be undone, and the index files may reach the disk before the log does. After a power failure,
 * an entry that was updated immediately could therefore point past the log end. So the update waits until the copy is
 * fsynced and committed, and no queue's index state is checkpointed while an update is pending.
 *
 * <p>An index rebuild may meet a moved message whose neighbours in the queue were deleted long ago. The queue's block
 * list is then extended, towards lower offsets too. Blocks that would hold no message are left out.
 */
final class MovedEntries {
    private final Blocks blocks;
    private final BlockAllocator allocator;
    private final Queue<Update> pending = new ArrayDeque<>();
    private int pendingRemovalCount;

    /** The effect of the record at a position. */
    sealed interface Update {
        int queueNo();

        long position();
    }

    record Remove(Removal removal, long position) implements Update {
        @Override
        public int queueNo() {
            return removal.queueNo();
        }
    }

    record Move(int queueNo, long offset, EntryRun run) implements Update {
        @Override
        public long position() {
            return run.position();
        }
    }

    MovedEntries(Blocks blocks, BlockAllocator allocator) {
        this.blocks = blocks;
        this.allocator = allocator;
    }

    /** Queues the update of a record that is not durable yet. */
    void enqueue(Update update) {
        pending.add(update);
        pendingRemovalCount += update instanceof Remove ? 1 : 0;
    }

    boolean hasPendingRemovals() {
        return pendingRemovalCount > 0;
    }

    int pendingCount() {
        return pending.size();
    }

    /** Discards the pending moves of a deleted queue. */
    void drop(int queueNo) {
        if (pending.removeIf(update -> update.queueNo() == queueNo)) {
            pendingRemovalCount =
                    (int) pending.stream().filter(Remove.class::isInstance).count();
        }
    }

    /** Applies the pending moves before the position, which must be fsynced and committed. */
    void applyPending(QueueRows rows, long safePosition) {
        Update next = pending.peek();
        while (next != null && next.position() < safePosition) {
            if (next instanceof Move move) {
                put(rows.chunkToWrite(move.queueNo()), move, true);
            } else if (next instanceof Remove remove) {
                remove(rows, remove.removal());
                pendingRemovalCount--;
            }
            pending.remove();
            next = pending.peek();
        }
    }

    /** Skips the offsets whose entries were deleted with their segments. */
    void remove(QueueRows rows, Removal removal) {
        RowChunk chunk = rows.chunkOf(removal.queueNo());
        int row = removal.queueNo() & RowChunk.ROW_MASK;
        BitSet offsets = removal.offsets();
        for (int i = offsets.nextSetBit(0); chunk != null && i >= 0; i = offsets.nextSetBit(i + 1)) {
            long offset = removal.firstOffset() + i;
            long ordinal = BlockOrdinals.ordinalOf(offset);
            int block =
                    offset >= chunk.minHint(row) && offset < chunk.end(row) ? chunk.block(row, ordinal) : Blocks.NONE;
            if (block != Blocks.NONE) {
                chunk.beginChange(row);
                blocks.putRemoved(block, (int) (offset - BlockOrdinals.firstOffset(ordinal)));
                chunk.endChange(row);
            }
        }
    }

    /**
     * Overwrites the entries, allocating their blocks if necessary.
     *
     * @param hasReaders keeps removed messages hidden until the removal that follows their batch's move is applied
     */
    void put(RowChunk chunk, Move move, boolean hasReaders) {
        for (int done = 0; done < move.run().count(); ) {
            int count =
                    BlockOrdinals.countInBlock(move.offset() + done, move.run().count() - done);
            put(chunk, move.queueNo(), move.offset() + done, move.run().slice(done, count), hasReaders);
            done += count;
        }
    }

    private void put(RowChunk chunk, int queueNo, long offset, EntryRun run, boolean hasReaders) {
        int row = queueNo & RowChunk.ROW_MASK;
        ensureBlock(chunk, queueNo, offset);
        ensureBlock(chunk, queueNo, offset + run.count() - 1);
        int block = replaceable(chunk, queueNo, offset, run.count());
        chunk.beginChange(row); // so that no reader uses a half-written entry
        if (Blocks.hasRuns(block)) {
            blocks.runs().replace(Blocks.numberOf(block), BlockOrdinals.slotOf(offset), run);
        } else {
            int slot = BlockOrdinals.slotOf(offset);
            for (int i = 0; i < run.count(); i++) {
                boolean isRemoved = hasReaders && blocks.removedCount(block, slot + i, 1) > 0;
                blocks.putEntry(block, slot + i, run.position() + i, run.size(), run.crc() + i, run.tagHash());
                if (isRemoved) {
                    blocks.putRemoved(block, slot + i);
                }
            }
        }
        chunk.ascendingFrom(row, Math.max(chunk.ascendingFrom(row), offset + run.count()));
        chunk.endChange(row);
    }

    /** Returns the offset's block, in a form in which so many entries can be overwritten. */
    int replaceable(RowChunk chunk, int queueNo, long offset, int count) {
        long ordinal = BlockOrdinals.ordinalOf(offset);
        int block = chunk.block(queueNo & RowChunk.ROW_MASK, ordinal);
        boolean isRun = Blocks.hasRuns(block)
                && blocks.runs().hasRun(Blocks.numberOf(block), BlockOrdinals.slotOf(offset), count);
        return isRun ? block : dense(chunk, queueNo, ordinal);
    }

    /** Returns a block, which it first replaces with a dense copy if it has runs. Checkpoints can still use the original. */
    int dense(RowChunk chunk, int queueNo, long ordinal) {
        int row = queueNo & RowChunk.ROW_MASK;
        int block = chunk.block(row, ordinal);
        if (!Blocks.hasRuns(block)) {
            return block;
        }
        int copy = emptyBlock(queueNo, ordinal);
        var entries = new IndexEntries(BlockSize.LARGE.entryCount());
        int count = blocks.copy(
                block, 0, entries.capacity(), new IndexEntries.Range(PositionRanges.EMPTY, Long.MAX_VALUE), entries);
        for (int i = 0; i < count; i++) {
            blocks.putEntry(copy, i, entries.position(i), entries.indexedSize(i), entries.crc(i), entries.tagHash(i));
        }
        chunk.replaceBlock(row, ordinal, copy);
        allocator.free(block);
        return copy;
    }

    private void ensureBlock(RowChunk chunk, int queueNo, long offset) {
        int row = queueNo & RowChunk.ROW_MASK;
        if (chunk.blockCount(row) == 0) {
            begin(chunk, queueNo, offset);
        } else if (offset < chunk.minHint(row)) {
            extendDown(chunk, queueNo, offset);
        }
        if (offset >= chunk.end(row)) {
            fill(chunk, queueNo, offset + 1);
        }
        long ordinal = BlockOrdinals.ordinalOf(offset);
        if (chunk.block(row, ordinal) == Blocks.NONE) {
            chunk.replaceBlock(row, ordinal, emptyBlock(queueNo, ordinal));
        }
    }

    private void begin(RowChunk chunk, int queueNo, long offset) {
        int row = queueNo & RowChunk.ROW_MASK;
        long end = chunk.end(row);
        long ordinal = BlockOrdinals.ordinalOf(offset);
        chunk.beginAt(row, offset, ordinal, emptyBlock(queueNo, ordinal));
        fill(chunk, queueNo, Math.max(end, offset + 1));
    }

    private void extendDown(RowChunk chunk, int queueNo, long offset) {
        int row = queueNo & RowChunk.ROW_MASK;
        long minHint = chunk.minHint(row);
        long oldFirst = chunk.firstOrdinal(row);
        long ordinal = BlockOrdinals.ordinalOf(offset);
        long begin = Math.max(offset, BlockOrdinals.firstOffset(oldFirst));
        putHoles(dense(chunk, queueNo, oldFirst), oldFirst, begin, minHint);
        if (ordinal < oldFirst) {
            chunk.extendDown(row, offset, ordinal, emptyBlock(queueNo, ordinal));
        } else {
            chunk.lowerMinHint(row, offset);
        }
        chunk.ascendingFrom(row, Math.max(chunk.ascendingFrom(row), minHint));
    }

    /**
     * Fills the queue with holes up to an offset, omitting blocks that would hold only holes. Recovery only. The queue
     * must already have at least one block.
     */
    void fill(RowChunk chunk, int queueNo, long newEnd) {
        int row = queueNo & RowChunk.ROW_MASK;
        long offset = chunk.end(row);
        while (offset < newEnd) {
            long ordinal = BlockOrdinals.ordinalOf(offset);
            long blockEnd = BlockOrdinals.firstOffset(ordinal + 1);
            boolean isNew = ordinal == chunk.firstOrdinal(row) + chunk.blockCount(row);
            if (isNew) {
                chunk.addBlock(row, newEnd >= blockEnd ? Blocks.NONE : emptyBlock(queueNo, ordinal));
            } else {
                putHoles(dense(chunk, queueNo, ordinal), ordinal, offset, Math.min(newEnd, blockEnd));
            }
            offset = blockEnd;
        }
        chunk.publishEnd(row, newEnd);
        chunk.ascendingFrom(row, Math.max(chunk.ascendingFrom(row), newEnd));
    }

    private void putHoles(int block, long ordinal, long from, long to) {
        long first = BlockOrdinals.firstOffset(ordinal);
        if (block != Blocks.NONE && from < to) {
            blocks.putHoles(block, (int) (from - first), (int) (to - first));
        }
    }

    private int emptyBlock(int queueNo, long ordinal) {
        try {
            int block = allocator.allocate(BlockOrdinals.sizeOf(ordinal), BlockLayout.owner(queueNo, ordinal));
            blocks.putHoles(block, 0, BlockOrdinals.sizeOf(ordinal).entryCount());
            return block;
        } catch (IOException e) {
            throw new UncheckedIOException("index: failed to allocate a block", e);
        }
    }
}
