package io.ternmq.log.segment;

import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A preallocated file of zeros that is renamed to become the next segment, so that the writer need not create a file
 * when it rolls. Recovery deletes a leftover spare file.
 */
public final class SpareSegment {
    static final String NAME = "next";

    private final LogDirectory directory;
    /**
     * The size of the spare file, or 0 if it is not ready. The maintenance thread sets the value when the file is
     * ready, and the writer clears the value after renaming the file, so neither thread blocks the other.
     */
    private volatile long filledBytes;

    SpareSegment(LogDirectory directory) {
        this.directory = directory;
    }

    public long filledBytes() {
        return filledBytes;
    }

    /** Creates the file by writing the zeros {@code steps} times. Maintenance thread only. */
    public void prepare(ByteBuffer zeros, int steps) throws IOException {
        if (filledBytes > 0) {
            return;
        }
        long bytes = 0;
        try (StorageFile file = directory.open(NAME, OpenMode.CREATE)) {
            for (int i = 0; i < steps; i++) {
                ByteBuffer step = zeros.duplicate();
                file.write(step, bytes);
                bytes += step.position();
                file.fsync(); // fsync after each step, because one large fsync would delay the producers' fsyncs
            }
        }
        filledBytes = bytes;
    }

    /** Renames the file and returns its size, or returns 0 if it was not ready. */
    long renameTo(String name) throws IOException {
        long taken = filledBytes;
        if (taken > 0) {
            directory.rename(NAME, name);
            filledBytes = 0;
        }
        return taken;
    }

    public void discard() throws IOException {
        filledBytes = 0;
        directory.delete(NAME);
    }
}
