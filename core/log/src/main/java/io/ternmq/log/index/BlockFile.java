package io.ternmq.log.index;

import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.MappedRegion;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A memory-mapped file of equally sized blocks. It is filled with zeros before mapping, so that a full disk causes an
 * exception here rather than a SIGBUS when a page is first touched.
 */
final class BlockFile implements AutoCloseable {
    static final String UNFINISHED_SUFFIX = ".tmp";
    private static final int FILL_BYTES = 64 * 1024;

    /**
     * A file of large blocks is fsynced in parts of this size. Busy queues fill a whole such file between checkpoints,
     * and flushing it at once would stall producers' fsyncs for 10 ms.
     */
    private static final int LARGE_FSYNC_BYTES = 512 * 1024;

    private final MappedRegion region;
    private final int number;
    private final int fsyncBytes;
    private final UnsafeBuffer buffer;
    private final AtomicBoolean dirty = new AtomicBoolean(true);
    private boolean isClosed;

    private BlockFile(MappedRegion region, BlockSize size, int number) {
        this.number = number;
        this.fsyncBytes = size == BlockSize.LARGE ? LARGE_FSYNC_BYTES : size.fileBytes();
        this.region = region;
        this.buffer = region.buffer();
    }

    /**
     * Creates the file under a temporary name and renames it, so that a crash never leaves a partial file under the
     * final name.
     */
    static BlockFile create(LogDirectory directory, BlockSize size, int fileNumber, long generation)
            throws IOException {
        String name = size.fileName(fileNumber);
        String unfinishedName = name + UNFINISHED_SUFFIX;
        boolean isOld = directory.list().contains(unfinishedName);
        try (StorageFile file = directory.open(unfinishedName, isOld ? OpenMode.WRITE : OpenMode.CREATE)) {
            ByteBuffer zeros =
                    ByteBuffer.allocate(FILL_BYTES); // a heap buffer, since this is rare and the next GC frees it
            for (int at = 0; at < size.fileBytes(); at += FILL_BYTES) {
                zeros.clear().limit(Math.min(FILL_BYTES, size.fileBytes() - at));
                file.write(zeros, at);
            }
            file.write(header(size, fileNumber, generation), 0);
            file.truncate(size.fileBytes());
        }
        directory.rename(unfinishedName, name);
        return map(directory, size, fileNumber);
    }

    /** @throws CorruptIndexException if its size, number or generation is wrong */
    static BlockFile open(LogDirectory directory, BlockSize size, int fileNumber, long generation) throws IOException {
        String name = size.fileName(fileNumber);
        try (StorageFile file = directory.open(name, OpenMode.READ)) {
            ByteBuffer found = ByteBuffer.allocate(BlockLayout.FILE_HEADER_BYTES);
            file.read(found, 0);
            if (file.size() != size.fileBytes() || !found.flip().equals(header(size, fileNumber, generation))) {
                throw new CorruptIndexException(
                        name + ": not a block file of " + size.fileBytes() + " bytes and generation " + generation);
            }
        }
        return map(directory, size, fileNumber);
    }

    /** Returns the generation in the file's header, or 0 if the header is invalid. */
    static long generationOf(LogDirectory directory, String name) throws IOException {
        try (StorageFile file = directory.open(name, OpenMode.READ)) {
            ByteBuffer header = ByteBuffer.allocate(BlockLayout.FILE_HEADER_BYTES);
            int readBytes = file.read(header, 0);
            boolean ours = readBytes == header.capacity() && header.getInt(0) == BlockLayout.MAGIC;
            return ours ? header.getLong(BlockLayout.FILE_GENERATION) : 0;
        }
    }

    private static ByteBuffer header(BlockSize size, int fileNumber, long generation) {
        return ByteBuffer.allocate(BlockLayout.FILE_HEADER_BYTES)
                .order(ByteOrder.BIG_ENDIAN)
                .putInt(BlockLayout.FILE_MAGIC, BlockLayout.MAGIC)
                .putShort(BlockLayout.FILE_FORMAT, BlockLayout.FORMAT)
                .putShort(BlockLayout.FILE_BLOCK_SIZE, (short) size.entryCount())
                .putInt(BlockLayout.FILE_NUMBER, fileNumber)
                .putLong(BlockLayout.FILE_GENERATION, generation);
    }

    private static BlockFile map(LogDirectory directory, BlockSize size, int fileNumber) throws IOException {
        try (StorageFile file = directory.open(size.fileName(fileNumber), OpenMode.WRITE)) {
            return new BlockFile(file.map(0, size.fileBytes()), size, fileNumber);
        }
    }

    int number() {
        return number;
    }

    UnsafeBuffer buffer() {
        return buffer;
    }

    /** Must be called after each change rather than before, so that a concurrent fsync cannot miss the change. */
    void markDirty() {
        dirty.lazySet(true);
    }

    /** Maintenance thread only. */
    void fsyncIfDirty() throws IOException {
        if (dirty.getAndSet(false)) {
            try {
                region.fsyncInParts(fsyncBytes);
            } catch (IOException e) {
                dirty.set(true);
                throw e;
            }
        }
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            region.close();
        }
    }
}
