package io.ternmq.log.index;

import io.ternmq.log.storage.LogDirectory;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The files that hold the blocks of one size. Blocks are numbered consecutively across the files. The writer adds and
 * removes files. The maintenance thread deletes them, and preallocates the next, so the writer rarely waits.
 *
 * <p>The first file is never removed, and stands in for each missing one. A reader with a stale block number thus reads
 * mapped memory, before its row's version makes it retry.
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
    /** Files that are still mapped for readers, or not yet deleted. */
    private final Deque<BlockFile> removed = new ArrayDeque<>();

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

    /** Returns an exclusive upper bound on the file numbers; 0 if there is no file. */
    int endFileNumber() {
        return files.length;
    }

    boolean hasFile(int fileNumber) {
        BlockFile[] current = files;
        return fileNumber < current.length && current[fileNumber].number() == fileNumber;
    }

    int fileCount() {
        int count = 0;
        for (int i = 0; i < files.length; i++) {
            count += hasFile(i) ? 1 : 0;
        }
        return count;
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

    /** Writer thread only. */
    void copyBlock(int from, int to) {
        bufferOf(to).putBytes(indexOf(to), bufferOf(from), indexOf(from), blockBytes);
        markDirty(to);
    }

    void openExisting(BitSet fileNumbers) throws IOException {
        BlockFile[] opened = new BlockFile[fileNumbers.length()];
        for (int i = 0; i < opened.length; i++) {
            opened[i] = i == 0 || fileNumbers.get(i) ? openOrCreate(i) : opened[0];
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

    /** Adds one file of free blocks, and returns its number. Writer thread only. */
    int grow() throws IOException {
        synchronized (growing) {
            BlockFile added = spare;
            spare = null;
            if (added == null) {
                added = BlockFile.create(directory, size, requireNextFileNumber(), generation);
            }
            publish(added.number(), added);
            return added.number();
        }
    }

    /** Removes a file other than the first, all of whose blocks are free. Writer thread only. */
    void remove(int fileNumber) {
        synchronized (growing) {
            removed.add(files[fileNumber]);
            publish(fileNumber, files[0]);
        }
    }

    private void publish(int fileNumber, BlockFile file) {
        BlockFile[] changed = Arrays.copyOf(files, Math.max(files.length, fileNumber + 1));
        changed[fileNumber] = file;
        files = changed;
    }

    /** Deletes one removed file unless a reader may use it, and returns whether it did. Maintenance thread only. */
    boolean deleteRemoved(ActiveReaders readers) throws IOException {
        synchronized (growing) {
            if (removed.isEmpty() || !readers.isQuiescent()) {
                return false;
            }
            removed.element().close();
            directory.delete(size.fileName(removed.element().number()));
            removed.remove();
            return true;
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
        var undeleted = new BitSet();
        for (BlockFile file : removed) {
            undeleted.set(file.number());
        }
        int number = 0;
        while (hasFile(number) || undeleted.get(number)) {
            number++;
        }
        if (number >= BLOCK_COUNT_MAX >>> fileShift) {
            throw new IllegalStateException(
                    size + " blocks: " + (number << fileShift) + " (expected: fewer than " + BLOCK_COUNT_MAX + ")");
        }
        return number;
    }

    /** Maintenance thread only. */
    void fsync() throws IOException {
        BlockFile[] current = files;
        for (int i = 0; i < current.length; i++) {
            if (current[i].number() == i) {
                current[i].fsyncIfDirty();
            }
        }
    }

    @Override
    public void close() {
        synchronized (growing) {
            for (BlockFile file : files) {
                file.close();
            }
            files = new BlockFile[0];
            while (!removed.isEmpty()) {
                removed.remove().close();
            }
            if (spare != null) {
                spare.close();
                spare = null;
            }
        }
    }
}
