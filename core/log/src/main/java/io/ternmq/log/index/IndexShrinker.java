package io.ternmq.log.index;

/**
 * Removes surplus block files. If scattered blocks keep too many files in use, it copies those of the last files into
 * the first. The originals stay until no checkpoint references them, like all freed blocks. Shard thread only.
 */
final class IndexShrinker {
    private final QueueRows rows;
    private final Blocks blocks;
    private final BlockAllocator allocator;

    IndexShrinker(QueueRows rows, Blocks blocks, BlockAllocator allocator) {
        this.rows = rows;
        this.blocks = blocks;
        this.allocator = allocator;
    }

    void shrink(BlockSize size) {
        SizedBlocks files = blocks.of(size);
        int surplus = allocator.surplusFileCount(size);
        for (int file = files.endFileNumber() - 1; file > 0 && surplus > 0; file--) {
            if (allocator.removeIfFree(size, file)) {
                surplus--;
            }
        }
        int copiedCount = 0; // limited, because the next batch waits
        for (int file = files.endFileNumber() - 1; surplus > 0 && copiedCount < size.blocksPerFile(); file--) {
            if (files.hasFile(file)) {
                surplus--;
                for (int i = 0; i < size.blocksPerFile(); i++) {
                    copiedCount += relocate(Blocks.handle(size, file * size.blocksPerFile() + i)) ? 1 : 0;
                }
            }
        }
    }

    /** Returns false if no queue references the block. */
    private boolean relocate(int block) {
        long owner = blocks.owner(block);
        int queueNo = BlockLayout.queueNoOf(owner);
        RowChunk chunk = queueNo < 0 ? null : rows.chunkOf(queueNo);
        if (chunk == null) {
            return false;
        }
        int row = queueNo & RowChunk.ROW_MASK;
        long ordinal = BlockLayout.ordinalOf(owner, chunk.firstOrdinal(row));
        if (chunk.block(row, ordinal) != block) {
            return false;
        }
        int copy = allocator.takeFree(Blocks.sizeOf(block));
        blocks.of(Blocks.sizeOf(block)).copyBlock(Blocks.numberOf(block), Blocks.numberOf(copy));
        chunk.replaceBlock(row, ordinal, copy);
        allocator.free(block);
        return true;
    }
}
