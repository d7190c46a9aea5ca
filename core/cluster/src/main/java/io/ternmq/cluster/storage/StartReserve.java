package io.ternmq.cluster.storage;

import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A file that lets a replica start on a full disk, where Ratis could not write its lock file. Only a running node can
 * replace its log by a smaller one. Each such start takes a part of the file, because Raft uses up whatever is free.
 */
public final class StartReserve {
    static final String NAME = "reserve";
    static final int STARTS_MAX = 8;
    static final int START_BYTES = 128 * 1024;

    private StartReserve() {}

    /** Frees enough for a start, if the disk lacks that. */
    public static void release(LogDirectory directory) throws IOException {
        if (directory.usableBytes() < START_BYTES && directory.list().contains(NAME)) {
            try (StorageFile file = directory.open(NAME, OpenMode.WRITE)) {
                file.truncate(Math.max(0, file.size() - START_BYTES));
                file.fsync();
            }
        }
    }

    /** Creates or completes the file, unless the disk is nearly full. */
    public static void fill(LogDirectory directory) throws IOException {
        if (directory.usableBytes() < ShardFiles.FREE_BYTES_MIN) {
            return;
        }
        boolean exists = directory.list().contains(NAME);
        try (StorageFile file = directory.open(NAME, exists ? OpenMode.WRITE : OpenMode.CREATE)) {
            byte[] bytes = new byte[(int) Math.max(0, STARTS_MAX * START_BYTES - file.size())];
            ThreadLocalRandom.current().nextBytes(bytes); // a file system may compress zeros
            file.write(ByteBuffer.wrap(bytes), file.size());
        }
    }
}
