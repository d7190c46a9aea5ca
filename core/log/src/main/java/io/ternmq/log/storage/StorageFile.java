package io.ternmq.log.storage;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A file with positional reads and writes, which several threads may perform concurrently. */
public interface StorageFile extends AutoCloseable {
    /**
     * Reads until {@code dst} is full or the file ends.
     *
     * @return the number of bytes read; 0 at or past the end of the file
     */
    int read(ByteBuffer dst, long at) throws IOException;

    /**
     * Writes all remaining bytes of {@code src}, growing the file if needed. After an exception, any part may have
     * been written.
     */
    void write(ByteBuffer src, long at) throws IOException;

    /**
     * Blocks until the written data and the file size are on disk. After an exception, the state on disk is unknown.
     */
    void fsync() throws IOException;

    long size() throws IOException;

    /** Truncates the file to {@code size} bytes if it is longer. */
    void truncate(long size) throws IOException;

    /** Maps a region, growing the file if needed. {@code at} and {@code length} must be multiples of 4,096. */
    MappedRegion map(long at, int length) throws IOException;

    @Override
    void close() throws IOException;
}
