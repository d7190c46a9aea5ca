package io.ternmq.log.index;

import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.SliceInput;
import io.ternmq.log.storage.SliceOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Maps a queue offset to the log position of its record. Queues are cheap: each has a 40-byte record in memory, called
 * its row, plus 392 bytes of a shared file once the queue has a message.
 *
 * <p>The shard thread writes and sees its own entries immediately ({@link #nextOffset}). Any thread may call
 * {@link #minOffset}, {@link #maxOffset} and {@link #copy}, which see the committed entries whose records are not
 * deleted. {@link #fsyncFiles} and {@link #preallocate} run on the maintenance thread.
 *
 * <p><b>Recovery.</b> Call {@link #open}, then {@link #restoreSlice} for each slice (section) of the checkpoint.
 * Replay the log through {@link #appendReplayed} and {@link #drop}, from the lowest position at which a slice was
 * written. Finally call {@link #recovered}.
 *
 * <p>Without a checkpoint, or after a {@link CorruptIndexException}, call {@link #createEmpty}, then
 * {@link #restoreEnds} for each slice. Replay the whole retained log, then call {@link #recovered}.
 */
public final class QueueIndex implements AutoCloseable {
    /** Maximum number of consecutive holes; a larger gap means that the log and the index are inconsistent. */
    public static final int HOLES_MAX = 1 << 16;

    /**
     * Rows are allocated and released in chunks of this many consecutive queue numbers. Each chunk starts at a
     * multiple of this value.
     */
    public static final int ROWS_PER_CHUNK = RowChunk.ROW_COUNT;

    private static final int ROWS_SLICE = 1;
    private static final int ALLOCATOR_SLICE = 2;

    private final Blocks blocks;
    private final QueueRows rows = new QueueRows();
    private final ActiveReaders readers = new ActiveReaders();
    private final BlockAllocator allocator;
    private final QueueViews views;
    private final StableViews stable;
    private final LogBounds bounds;
    private final QueueSweep sweep;
    private final RowSlices slices;
    private final MovedEntries moved;
    private final CheckpointedEndOffsets checkpointedEndOffsets = new CheckpointedEndOffsets();

    /** The first queue number of each slice (section) of queue state in the current checkpoint. */
    private int[] sliceStarts = new int[0];

    private long newestPosition;

    private QueueIndex(Blocks blocks, LogBounds bounds) {
        this.blocks = blocks;
        this.allocator = new BlockAllocator(blocks);
        this.views = new QueueViews(rows, blocks, bounds, readers);
        this.stable = new StableViews(views, bounds);
        this.bounds = bounds;
        this.sweep = new QueueSweep(rows, views, allocator, bounds);
        this.slices = new RowSlices(blocks);
        this.moved = new MovedEntries(blocks, allocator);
    }

    /** Opens the existing index files, to be restored from a checkpoint. */
    public static QueueIndex open(LogDirectory directory, LogBounds bounds) throws IOException {
        return new QueueIndex(Blocks.open(directory), bounds);
    }

    /**
     * Discards the block files and creates an empty index, to be filled by replaying the retained log.
     *
     * @param directory the index directory; no other index may have it open
     */
    public static QueueIndex createEmpty(LogDirectory directory, LogBounds bounds) throws IOException {
        return new QueueIndex(Blocks.createEmpty(directory), bounds);
    }

    /** Returns the offset of the queue's next message, counting uncommitted messages too. Shard thread only. */
    public long nextOffset(int queueNo) {
        RowChunk chunk = rows.chunkOf(queueNo);
        return chunk == null ? 0 : chunk.end(queueNo & RowChunk.ROW_MASK);
    }

    /**
     * Appends the queue's next entry. Shard thread only.
     *
     * @param position the record's position; must not decrease, across all queues
     * @param size the record's {@link IndexedSize}; 0 for a hole
     * @param crc CRC-32C of the whole record
     * @param tagHash hash of the message's tag; 0 if it has none
     * @throws UncheckedIOException if a new file could not be created; the index is unchanged
     */
    public void append(int queueNo, long position, int size, int crc, int tagHash) {
        requireInOrder(queueNo, position, size);
        RowChunk chunk = rows.chunkToWrite(queueNo);
        append(chunk, queueNo, position, size, crc, tagHash);
        newestPosition = position;
    }

    private void append(RowChunk chunk, int queueNo, long position, int size, int crc, int tagHash) {
        int row = queueNo & RowChunk.ROW_MASK;
        long offset = chunk.end(row);
        long ordinal = BlockOrdinals.ordinalOf(offset);
        int block = chunk.block(row, ordinal);
        if (block == Blocks.NONE) {
            block = addBlock(chunk, queueNo, offset, BlockOrdinals.sizeOf(ordinal));
        } else if (Blocks.hasRuns(block)) {
            appendInBlock(chunk, queueNo, new EntryRun(1, position, size, crc, tagHash), false);
            return;
        }
        blocks.putEntry(block, (int) (offset - BlockOrdinals.firstOffset(ordinal)), position, size, crc, tagHash);
        chunk.publishEnd(row, offset + 1);
    }

    /** Appends messages of a batch, live or replayed, under the rules of {@link #appendReplayed}. */
    public void appendRun(int queueNo, long offset, EntryRun run) {
        RowChunk chunk = chunkToAppend(queueNo, offset, run.position(), run.size());
        if (chunk == null) {
            return;
        }
        for (int done = 0; done < run.count(); ) {
            int count = BlockOrdinals.countInBlock(offset + done, run.count() - done);
            appendInBlock(chunk, queueNo, run.slice(done, count), run.count() > 1);
            done += count;
        }
        newestPosition = run.position() + run.count() - 1;
    }

    private void appendInBlock(RowChunk chunk, int queueNo, EntryRun run, boolean prefersRuns) {
        int row = queueNo & RowChunk.ROW_MASK;
        long offset = chunk.end(row);
        long ordinal = BlockOrdinals.ordinalOf(offset);
        int block = chunk.block(row, ordinal);
        if (block == Blocks.NONE) {
            boolean hasRuns = prefersRuns && BlockOrdinals.fits(BlockSize.RUNS, ordinal);
            block = addBlock(chunk, queueNo, offset, hasRuns ? BlockSize.RUNS : BlockOrdinals.sizeOf(ordinal));
        }
        int slot = BlockOrdinals.slotOf(offset);
        if (!Blocks.hasRuns(block) || !blocks.runs().tryAppend(Blocks.numberOf(block), slot, run)) {
            blocks.putEntries(moved.dense(chunk, queueNo, ordinal), slot, run);
        }
        chunk.publishEnd(row, offset + run.count());
    }

    private int addBlock(RowChunk chunk, int queueNo, long offset, BlockSize size) {
        if (offset > BlockOrdinals.OFFSET_MAX) {
            throw new IndexMismatchException("queue " + queueNo + ": offset " + offset + " (expected: at most "
                    + BlockOrdinals.OFFSET_MAX + ")");
        }
        int row = queueNo & RowChunk.ROW_MASK;
        long ordinal = BlockOrdinals.ordinalOf(offset);
        int block = allocate(size, BlockLayout.owner(queueNo, ordinal));
        if (size == BlockSize.RUNS) {
            blocks.runs().clear(Blocks.numberOf(block));
        }
        if (chunk.blockCount(row) == 0) {
            chunk.beginAt(row, offset, ordinal, block);
        } else {
            chunk.addBlock(row, block);
        }
        return block;
    }

    private int allocate(BlockSize size, long owner) {
        try {
            return allocator.allocate(size, owner);
        } catch (IOException e) {
            throw new UncheckedIOException("index: failed to create a file of " + size + " blocks", e);
        }
    }

    private void requireInOrder(int queueNo, long position, int size) {
        if (position < newestPosition || size < 0) {
            throw new IndexMismatchException("queue " + queueNo + ": record of " + size + " bytes at " + position
                    + " (expected: at or after " + newestPosition + ")");
        }
    }

    /**
     * Appends a replayed entry, unless the index already has the entry from the restored slice or from a previous
     * replay. Skipped offsets become holes, except in an empty queue, which simply starts at this offset.
     *
     * @param offset the message's offset according to the log
     * @throws IndexMismatchException if the entry contradicts the index
     */
    public void appendReplayed(int queueNo, long offset, long position, int size, int crc, int tagHash) {
        RowChunk chunk = chunkToAppend(queueNo, offset, position, size);
        if (chunk != null) {
            append(chunk, queueNo, position, size, crc, tagHash);
            newestPosition = position;
        }
    }

    /**
     * Turns the offsets up to the given one into holes that take no space, because their segments were freed. Recovery
     * only.
     */
    public void skipFreed(int queueNo, long offset) {
        RowChunk chunk = rows.chunkOf(queueNo);
        int row = queueNo & RowChunk.ROW_MASK;
        if (chunk != null
                && chunk.blockCount(row) > 0
                && chunk.end(row) < offset
                && offset <= BlockOrdinals.OFFSET_MAX) {
            moved.fill(chunk, queueNo, offset);
        }
    }

    /** Appends a marker, live or replayed, under the rules of {@link #appendReplayed}. */
    public void appendMarker(Marker marker, long position) {
        appendReplayed(marker.queueNo(), marker.offset(), position, 0, BlockLayout.MARKER, 0);
    }

    /** Makes the offset the queue's next one. Returns null if the index already has its entry. */
    private @Nullable RowChunk chunkToAppend(int queueNo, long offset, long position, int size) {
        if (rows.isRestored(queueNo, position)) {
            return null;
        }
        RowChunk chunk = rows.chunkToWrite(queueNo);
        if (isIndexed(chunk, queueNo, offset, position)) {
            return null;
        }
        requireInOrder(queueNo, position, size);
        fillUpTo(chunk, queueNo, offset, position);
        return chunk;
    }

    private boolean isIndexed(RowChunk chunk, int queueNo, long offset, long position) {
        int row = queueNo & RowChunk.ROW_MASK;
        if (offset >= chunk.end(row)) {
            return false;
        }
        // compaction may have changed the positions of entries below this offset
        long comparable = Math.max(chunk.minHint(row), chunk.ascendingFrom(row));
        if (offset >= comparable && views.positionAt(chunk, row, offset) != position) {
            throw new IndexMismatchException("queue " + queueNo + ": offset " + offset + " at " + position
                    + " (expected: at " + views.positionAt(chunk, row, offset) + ")");
        }
        return true;
    }

    /**
     * Fills the skipped offsets with empty entries (holes). They get the log position of the following entry, so that
     * positions never decrease.
     */
    private void fillUpTo(RowChunk chunk, int queueNo, long offset, long position) {
        int row = queueNo & RowChunk.ROW_MASK;
        long holeCount = offset - chunk.end(row);
        if (holeCount > 0 && chunk.ascendingFrom(row) > 0) {
            moved.fill(chunk, queueNo, offset);
            return;
        }
        if (offset > BlockOrdinals.OFFSET_MAX || (holeCount > HOLES_MAX && chunk.blockCount(row) > 0)) {
            throw new IndexMismatchException("queue " + queueNo + ": offset " + offset + " (expected: " + chunk.end(row)
                    + ", or up to " + HOLES_MAX + " later)");
        }
        if (chunk.blockCount(row) == 0) {
            if (holeCount > 0) {
                chunk.reset(row, offset);
            }
            return;
        }
        for (long left = holeCount; left > 0; left--) {
            append(chunk, queueNo, position, 0, 0, 0);
        }
    }

    /**
     * Records that a message was copied to a new position with the same offset. {@link #applyMoves} updates the entry
     * later. Shard thread only.
     *
     * @param offset the offset of an indexed message
     * @param position the copy's position; must not decrease, across all queues
     * @param size the copy's {@link IndexedSize}
     * @param crc CRC-32C of the copy
     * @param tagHash hash of the message's tag; 0 if it has none
     */
    public void move(int queueNo, long offset, long position, int size, int crc, int tagHash) {
        move(queueNo, offset, new EntryRun(1, position, size, crc, tagHash));
    }

    /** Records that consecutive messages were copied. */
    public void move(int queueNo, long offset, EntryRun run) {
        requireInOrder(queueNo, run.position(), run.size());
        if (offset + run.count() > nextOffset(queueNo)) {
            throw new IndexMismatchException("queue " + queueNo + ": offset " + offset + " moved (expected: less than "
                    + nextOffset(queueNo) + ")");
        }
        var _ = moved.replaceable(
                rows.chunkToWrite(queueNo), queueNo, offset, BlockOrdinals.countInBlock(offset, run.count()));
        moved.enqueue(new MovedEntries.Move(queueNo, offset, run));
        newestPosition = run.position() + run.count() - 1;
    }

    /** Like {@link #move}, for a marker. */
    public void moveMarker(MovedMarker marker, long position) {
        move(marker.queueNo(), marker.offset(), position, 0, BlockLayout.MARKER, 0);
    }

    /** Like {@link #moveReplayed}, for a marker. */
    public void moveMarkerReplayed(MovedMarker marker, long position) {
        moveReplayed(marker.queueNo(), marker.offset(), position, 0, BlockLayout.MARKER, 0);
    }

    /** Allocates what the index needs to move messages as one run. Returns false if the disk is full. */
    public boolean prepareMove(int queueNo, long offset, int count) {
        try {
            for (int done = 0; done < count; ) {
                int inBlock = BlockOrdinals.countInBlock(offset + done, count - done);
                var _ = moved.replaceable(rows.chunkToWrite(queueNo), queueNo, offset + done, inBlock);
                done += inBlock;
            }
            return true;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    /**
     * Returns whether no message of an entry's batch has been removed or moved out of it. Thread-safe.
     *
     * @param scratch overwritten
     */
    public boolean isBatchWhole(int queueNo, IndexEntries entries, int i, IndexEntries scratch) {
        long baseOffset = entries.offset(i) - entries.indexInRecord(i);
        long position = entries.recordPosition(i);
        int count = entries.countInRecord(i);
        int done = entries.indexInRecord(i) == 0 ? entries.countConsecutive(i, position) : 0;
        while (count > 1 && done < count) {
            int copied = views.copyWithTrimmed(queueNo, baseOffset + done, count - done, scratch);
            if (copied == 0 || scratch.countConsecutive(0, position + done) < copied) {
                return false;
            }
            done += copied;
        }
        return true;
    }

    /**
     * Points the entries of messages relocated by compaction to their new positions, once the copies are durable.
     * Shard thread only.
     *
     * @param safePosition records before this position are fsynced and committed
     * @return the number of moves still pending; checkpoint slices may be written only when that number is 0
     */
    public int applyMoves(long safePosition) {
        moved.applyPending(rows, safePosition);
        return moved.pendingCount();
    }

    /** Records a removal, which {@link #applyMoves} applies once its record is durable. Shard thread only. */
    public void remove(Removal removal, long position) {
        moved.enqueue(new MovedEntries.Remove(removal, position));
    }

    /** Applies a replayed removal. Applying it twice does no harm, because a removed message never returns. */
    public void removeReplayed(Removal removal) {
        moved.remove(rows, removal);
    }

    /** Returns the offsets of a removal whose records are still in the log before a position. Thread-safe. */
    public BitSet stillStored(Removal removal, long beforePosition) {
        return views.stillStored(removal, beforePosition);
    }

    /** Returns whether a removal waits for {@link #applyMoves}. Shard thread only. */
    public boolean hasPendingRemovals() {
        return moved.hasPendingRemovals();
    }

    /** Returns whether a message in the log is hidden by compaction, or by its open or aborted transaction. Thread-safe. */
    public boolean isRemoved(int queueNo, long offset) {
        return bounds.transactions(queueNo).isOpenOrAborted(offset) || views.isRemoved(queueNo, offset);
    }

    /** Returns the number of moves and removals waiting for {@link #applyMoves}. Shard thread only. */
    public int pendingMoveCount() {
        return moved.pendingCount();
    }

    /**
     * Applies a replayed move (the relocation of a message by compaction), unless the restored slice already includes
     * the move.
     */
    public void moveReplayed(int queueNo, long offset, long position, int size, int crc, int tagHash) {
        moveReplayed(queueNo, offset, new EntryRun(1, position, size, crc, tagHash));
    }

    public void moveReplayed(int queueNo, long offset, EntryRun run) {
        if (!rows.isRestored(queueNo, run.position())) {
            requireInOrder(queueNo, run.position(), run.size());
            moved.put(rows.chunkToWrite(queueNo), new MovedEntries.Move(queueNo, offset, run), false);
            newestPosition = run.position() + run.count() - 1;
        }
    }

    /**
     * Returns an exclusive upper bound on the offsets of the queue's messages that are stored before the log position.
     * Thread-safe.
     */
    public long endBefore(int queueNo, long position) {
        return views.endBefore(queueNo, position);
    }

    /**
     * Returns an exclusive upper bound on the offsets of the queue's messages that compaction has relocated; 0 if there
     * are none. Thread-safe.
     */
    public long movedEnd(int queueNo) {
        RowChunk chunk = rows.chunkOf(queueNo);
        return chunk == null ? 0 : chunk.ascendingFrom(queueNo & RowChunk.ROW_MASK);
    }

    /**
     * Deletes the queue, so that it is empty and restarts at offset 0. Shard thread only, live or during recovery.
     *
     * @param position the position of the deleting record; skipped if the restored slice already includes it
     */
    public void drop(int queueNo, long position) {
        RowChunk chunk = rows.chunkOf(queueNo);
        checkpointedEndOffsets.drop(queueNo, position);
        moved.drop(queueNo);
        if (chunk != null && !rows.isRestored(queueNo, position)) {
            sweep.drop(chunk, queueNo & RowChunk.ROW_MASK);
            rows.releaseIfUnused(queueNo);
        }
    }

    /**
     * Returns the first retained offset. Returns {@link #maxOffset} if no message is retained, and 0 for an unknown
     * queue. Thread-safe.
     *
     * <p>If compaction has relocated messages of the queue, the result may be lower than the true first offset for a
     * short time after {@link LogBounds#startPosition} advances.
     */
    public long minOffset(int queueNo) {
        return views.minOffset(queueNo);
    }

    /** Returns the offset before which a purge or the topic's retention has deleted all messages. Thread-safe. */
    public long trimmedOffset(int queueNo) {
        return views.trimmedOffset(queueNo);
    }

    /**
     * Returns the last stable offset, where the queue ends for its readers: the first offset of an open transaction, or
     * else the {@link #highWatermark}. Thread-safe.
     */
    public long maxOffset(int queueNo) {
        return stable.lastStableOffset(queueNo);
    }

    /** Returns a position at or just before the oldest open transaction's messages, or {@link Long#MAX_VALUE}. Thread-safe. */
    public long heldPosition(int queueNo) {
        return bounds.transactions(queueNo).firstOpenPosition();
    }

    /** Returns the first aborted message that is neither deleted nor removed, or {@link Long#MAX_VALUE}. Thread-safe. */
    public long firstAborted(int queueNo) {
        return stable.firstAborted(queueNo, 0);
    }

    /** Returns the removal of the first aborted messages within these offsets, or null if there are none. Thread-safe. */
    public @Nullable Removal removalOfAborted(int queueNo, long fromOffset, long endOffset) {
        return stable.removalOfAborted(queueNo, fromOffset, endOffset);
    }

    /** Returns the offset after the last entry that the log has committed, or 0 for an unknown queue. Thread-safe. */
    public long highWatermark(int queueNo) {
        return views.maxOffset(queueNo);
    }

    /**
     * Copies committed entries, starting at {@code fromOffset} or the first retained offset, whichever is higher.
     * They end at {@link #maxOffset}, and aborted messages are holes. Thread-safe.
     *
     * @param countMax maximum number to copy; also limited by the capacity of {@code dst}
     * @param dst overwritten with the entries; {@link IndexEntries#firstOffset} gives the offset of the first entry.
     *     Holes are included, but a long sequence of holes at the start is skipped
     * @return the number copied; 0 if there is no entry at or after {@link IndexEntries#firstOffset} yet
     */
    public int copy(int queueNo, long fromOffset, int countMax, IndexEntries dst) {
        return stable.copy(queueNo, fromOffset, countMax, dst);
    }

    /** Like {@link #copy}, including the messages of open and aborted transactions. */
    public int copyUncommitted(int queueNo, long fromOffset, int countMax, IndexEntries dst) {
        return views.copy(queueNo, fromOffset, countMax, dst);
    }

    /** Like {@link #copy}, including aborted messages. */
    public int copyDecided(int queueNo, long fromOffset, int countMax, IndexEntries dst) {
        long endOffset = maxOffset(queueNo);
        var _ = views.copy(queueNo, fromOffset, countMax, dst);
        dst.truncate(endOffset);
        return dst.count();
    }

    /** Like {@link #copy}, up to the {@link #highWatermark}. */
    public int copyUnaborted(int queueNo, long fromOffset, int countMax, IndexEntries dst) {
        QueueTransactions transactions = bounds.transactions(queueNo);
        int count = views.copy(queueNo, transactions.aborted().skip(fromOffset), countMax, dst);
        transactions.hideAbortedIn(dst);
        return count;
    }

    /** Copies the index entry at exactly this offset, and returns whether a message exists there. */
    public boolean copyOne(int queueNo, long offset, IndexEntries into) {
        return !isRemoved(queueNo, offset)
                && copy(queueNo, offset, 1, into) == 1
                && into.firstOffset() == offset
                && !into.isHole(0);
    }

    /**
     * Frees blocks whose records are all deleted. Shard thread only.
     *
     * @param rowCountMax maximum number of queues to examine
     * @return the number examined; 0 if there is nothing to do until more is deleted
     */
    public int sweep(int rowCountMax) {
        return sweep.sweep(rowCountMax);
    }

    /**
     * Begins a checkpoint and fixes its slice count. Shard thread only.
     *
     * @param number a checkpoint number that never decreases, such as its position
     */
    public void checkpointBegun(long number) {
        allocator.checkpointBegun(number);
        // A row group created later is left out of this checkpoint. Recovery rebuilds such a group, because it replays
        // the log from where the checkpoint began.
        sliceStarts = rows.groupStarts();
    }

    /** Returns the slice count of the most recently begun checkpoint. */
    public int sliceCount() {
        return sliceStarts.length + 1;
    }

    /**
     * Writes the current content of one slice. Slices must be written in order, because the last one depends on the
     * others. Shard thread only.
     */
    public void writeSlice(int slice, SliceOutput out) {
        if (moved.pendingCount() > 0) {
            throw new IllegalStateException(
                    "pending moves: " + moved.pendingCount() + " (expected: none while a slice is written)");
        }
        boolean isLast = slice == sliceStarts.length;
        out.writeByte(isLast ? ALLOCATOR_SLICE : ROWS_SLICE);
        out.writeLong(blocks.generation());
        if (isLast) {
            allocator.write(out);
        } else {
            out.writeInt(sliceStarts[slice] >>> RowGroup.ROW_COUNT_SHIFT);
            RowSlices.write(rows.groupOf(sliceStarts[slice]), out);
        }
    }

    /**
     * Called on the shard thread when the checkpoint is durable and verified. This checkpoint and the previous one are
     * retained. Not called for a failed checkpoint.
     */
    public void checkpointCompleted(long number) {
        allocator.checkpointCompleted(number);
    }

    /**
     * Restores a checkpoint slice during recovery. Slices must be passed in the order written.
     *
     * @param stamp the slice includes all records before this position
     * @throws CorruptIndexException if the index files do not match; the index must then be rebuilt
     */
    public void restoreSlice(SliceInput in, long stamp) throws IOException {
        boolean isLast = in.readByte() == ALLOCATOR_SLICE;
        long generation = in.readLong();
        if (blocks.isEmpty()) {
            blocks.beginGeneration(generation);
        }
        if (generation != blocks.generation()) {
            throw new CorruptIndexException(
                    "index files: generation " + blocks.generation() + " (expected: " + generation + ")");
        }
        if (isLast) {
            allocator.restore(in);
            allocator.rebuildFreeLists(slices.usedBlocks());
        } else {
            int firstQueueNo = in.readInt() << RowGroup.ROW_COUNT_SHIFT;
            RowGroup group = rows.groupToWrite(firstQueueNo);
            group.stamp(stamp);
            slices.restore(group, firstQueueNo, in);
        }
    }

    /**
     * Restores only the end offsets from a slice, so that a queue with no retained message continues at its old
     * offset. For an index just created by {@link #createEmpty}.
     *
     * @param stamp the slice includes all records before this position
     */
    public void restoreEnds(SliceInput in, long stamp) throws IOException {
        boolean isLast = in.readByte() == ALLOCATOR_SLICE;
        blocks.beginGeneration(Math.max(blocks.generation(), in.readLong() + 1));
        if (isLast) {
            allocator.restoreNumber(in);
        } else {
            checkpointedEndOffsets.read(in, stamp);
        }
    }

    /** Like {@link #restoreEnds}, for a restored index and the slices of a later checkpoint of another replica. */
    public void expectEnds(SliceInput in, long stamp) throws IOException {
        boolean isLast = in.readByte() == ALLOCATOR_SLICE;
        long unusedGeneration = in.readLong();
        if (!isLast) {
            checkpointedEndOffsets.read(in, stamp);
        }
    }

    /** Returns whether the replay has repaired all {@link TornEntries}. If not, the index must be rebuilt. */
    public boolean areTornEntriesRepaired() {
        return blocks.torn().areRepaired();
    }

    /** Called on the shard thread when replay has finished. */
    public void recovered() throws IOException {
        checkpointedEndOffsets.forEach(this::raiseEnd);
        checkpointedEndOffsets.clear();
        for (int start : rows.groupStarts()) {
            // empty row groups can be released only now, because replay needed their checkpoint positions
            rows.releaseIfUnused(start);
        }
        blocks.deleteUnfinished();
    }

    /** Returns how many rows are allocated, used or not. Shard thread only. */
    int allocatedRowCount() {
        return Arrays.stream(rows.groupStarts())
                        .map(start -> rows.groupToWrite(start).chunkCount())
                        .sum()
                * ROWS_PER_CHUNK;
    }

    /**
     * Raises the queue's end to the end offset from the checkpoint. The messages missing up to that offset were either
     * deleted by retention or corrupt.
     */
    private void raiseEnd(int queueNo, long end) {
        RowChunk chunk = rows.chunkToWrite(queueNo);
        if (bounds.deleted().end() > bounds.startPosition()) {
            skipFreed(queueNo, end);
        }
        if (chunk.end(queueNo & RowChunk.ROW_MASK) < end) {
            fillUpTo(chunk, queueNo, end, newestPosition);
        }
    }

    /**
     * Ensures that {@link BlockAllocator#COMMAND_BLOCKS} blocks of each size can be allocated without a new file.
     * Shard thread only.
     *
     * @return false if a file is needed and the disk is full
     */
    public boolean reserveBlocks() {
        try {
            allocator.reserveBlocks();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Takes a step towards fewer files if much of them is free. Shard thread only, between two checkpoints. */
    public void shrink() {
        var shrinker = new IndexShrinker(rows, blocks, allocator);
        for (BlockSize size : BlockSize.values()) {
            shrinker.shrink(size);
        }
    }

    /** Returns whether further checkpoints would let {@link #shrink} remove a file. Shard thread only. */
    public boolean canShrink() {
        return allocator.expectsSurplus();
    }

    /** Deletes a few files that {@link #shrink} has removed, and returns whether it did. Maintenance thread only. */
    public boolean deleteRemovedFiles() throws IOException {
        boolean hasDeleted = false;
        for (BlockSize size : BlockSize.values()) {
            hasDeleted |= blocks.of(size).deleteRemoved(readers);
        }
        return hasDeleted;
    }

    /** Preallocates the next block files. Maintenance thread only. */
    public void preallocate() throws IOException {
        for (BlockSize size : BlockSize.values()) {
            if (allocator.isLow(size)) {
                blocks.of(size).prepareSpare();
            }
        }
    }

    /**
     * Fsyncs everything appended so far. Called on the maintenance thread after a checkpoint's last slice is written
     * and before its file is renamed.
     */
    public void fsyncFiles() throws IOException {
        blocks.fsync();
    }

    /** Closes the index; no thread may be reading it. */
    @Override
    public void close() {
        rows.close();
        blocks.close();
    }
}
