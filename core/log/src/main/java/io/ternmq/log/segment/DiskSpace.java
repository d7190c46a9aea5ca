package io.ternmq.log.segment;

import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;

/**
 * Size and free space of the log's disk.
 *
 * @param totalBytes total size; 0 if unknown
 */
public record DiskSpace(long totalBytes, long usableBytes) {
    public static DiskSpace of(LogDirectory directory) {
        try {
            return new DiskSpace(directory.totalBytes(), directory.usableBytes());
        } catch (IOException e) { // The log writer reports a missing directory, so the error is not reported here.
            return new DiskSpace(0, 0);
        }
    }

    /** Returns the total size of those files that still exist. */
    public static long fileBytes(LogDirectory directory, List<String> names) throws IOException {
        long bytes = 0;
        for (String name : names) {
            try (StorageFile file = directory.open(name, OpenMode.READ)) {
                bytes += file.size();
            } catch (NoSuchFileException deleted) {
                // deleted by a merge or a newer checkpoint
            }
        }
        return bytes;
    }
}
