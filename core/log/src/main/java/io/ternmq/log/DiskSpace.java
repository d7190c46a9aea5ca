package io.ternmq.log;

import io.ternmq.log.storage.LogDirectory;
import java.io.IOException;

/**
 * Size and free space of the log's disk.
 *
 * @param totalBytes total size; 0 if unknown
 * @param usableBytes free space
 */
public record DiskSpace(long totalBytes, long usableBytes) {
    static DiskSpace of(LogDirectory directory) {
        try {
            return new DiskSpace(directory.totalBytes(), directory.usableBytes());
        } catch (IOException e) { // The log writer reports a missing directory, so the error is not reported here.
            return new DiskSpace(0, 0);
        }
    }
}
