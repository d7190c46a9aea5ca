package io.ternmq.log.storage;

import java.io.IOException;
import org.agrona.concurrent.UnsafeBuffer;

/** A memory-mapped region of a file. */
public interface MappedRegion extends AutoCloseable {
    /** Returns the mapped memory, which must not be accessed after {@link #close}. */
    UnsafeBuffer buffer();

    /** Blocks until all earlier writes to the region are on disk. */
    void fsync() throws IOException;

    /** Like {@link #fsync}, but lets other threads' fsyncs run after each part of the given size. */
    default void fsyncInParts(int partBytes) throws IOException {
        fsync();
    }

    @Override
    void close();
}
