package io.ternmq.log.index;

import io.ternmq.log.storage.LogDirectory;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The files that hold the blocks of one size. Blocks are numbered consecutively across the files. Files are only
 * added, so a block number that a reader has obtained stays valid. The writer adds files. The maintenance thread
 * preallocates the next file, so the writer rarely waits for zero-filling.
 */
final class SizedBlocks implements AutoCloseable {
    /** A handle uses two bits for the size and must stay positive. */
    static final int BLOCK_COUNT_MAX = 1 << 29;

    private final LogDirectory directory;
    private final BlockSize size;
    private final int fileShift;
    private final int fileMask;
    private final int blockBytes;
    private final Object growing = new Object();
    private volatile BlockFile[] files = {};
    private @Nullable BlockFile spare;
    private long generation;

    SizedBlocks(LogDirectory directory, BlockSize size, long generation) {
        this.directory = directory;
        this.size = size;
        this.generation = generation;
        this.fileShift = size.fileShift();
        this.fileMask = size.blocksPerFile() - 1;
        this.blockBytes = size.blockBytes();
    }

    /** Sets the generation for new files. No files may exist yet. */
    void beginGeneration(long number) {
        synchronized (growing) {
            if (number != generation && (files.length > 0 || spare != null)) {
                throw new IllegalStateException(size + " blocks: files of generation " + generation + " already exist");
            }
            generation = number;
        }
    }

    /** Returns the number of blocks, used or free. */
    int blockCount() {
        return files.length << fileShift;
    }

    /** Returns the buffer that holds the block. {@link #indexOf} gives the block's index in that buffer. */
    UnsafeBuffer bufferOf(int number) {
        return files[number >>> fileShift].buffer();
    }

    int indexOf(int number) {
        return BlockLayout.FILE_HEADER_BYTES + (number & fileMask) * blockBytes;
    }

    /** Must be called after each change to a block. */
    void markDirty(int number) {
        files[number >>> fileShift].markDirty();
    }

    /** Maps the first {@code fileCount} files. A missing or corrupt file is recreated empty. */
    void openExisting(int fileCount) throws IOException {
        BlockFile[] opened = new BlockFile[fileCount];
        for (int i = 0; i < fileCount; i++) {
            opened[i] = openOrCreate(i);
        }
        files = opened;
    }

    /**
     * Opens the file, or silently recreates it if it is missing or corrupt. The loss is detected later, because
     * restoring a queue verifies the owner tag in each of its blocks.
     */
    private BlockFile openOrCreate(int fileNumber) throws IOException {
        try {
            return BlockFile.open(directory, size, fileNumber, generation);
        } catch (CorruptIndexException | NoSuchFileException e) {
            return BlockFile.create(directory, size, fileNumber, generation);
        }
    }

    /** Adds one file of free blocks. Writer thread only. */
    void grow() throws IOException {
        synchronized (growing) {
            BlockFile added = spare;
            spare = null;
            if (added == null) {
                added = BlockFile.create(directory, size, requireNextFileNumber(), generation);
            }
            BlockFile[] grown = Arrays.copyOf(files, files.length + 1);
            grown[files.length] = added;
            files = grown;
        }
    }

    /** Preallocates the file that {@link #grow} will add next. Any thread except the writer. */
    void prepareSpare() throws IOException {
        synchronized (growing) {
            if (spare == null) {
                spare = BlockFile.create(directory, size, requireNextFileNumber(), generation);
            }
        }
    }

    private int requireNextFileNumber() {
        if (files.length >= BLOCK_COUNT_MAX >>> fileShift) {
            throw new IllegalStateException(
                    size + " blocks: " + blockCount() + " (expected: fewer than " + BLOCK_COUNT_MAX + ")");
        }
        return files.length;
    }

    /** Maintenance thread only. */
    void fsync() throws IOException {
        for (BlockFile file : files) {
            file.fsyncIfDirty();
        }
    }

    @Override
    public void close() {
        synchronized (growing) {
            for (BlockFile file : files) {
                file.close();
            }
            files = new BlockFile[0];
            if (spare != null) {
                spare.close();
                spare = null;
            }
        }
    }
}
