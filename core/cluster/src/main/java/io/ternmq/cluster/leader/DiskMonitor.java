package io.ternmq.cluster.leader;

import io.ternmq.cluster.storage.ShardFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks each second whether the disk is full. A leader with a full disk rejects sends, so it transfers leadership to
 * a node with free space. Single-threaded, except for {@link #isRejecting}, {@link #hasFreeSpace} and
 * {@link #freeBytes}.
 */
public final class DiskMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);
    private static final long CHECK_INTERVAL_MS = 1_000;

    private static final long MIB = 1024 * 1024;

    /** The extra free space that a new leader must have, to prevent leadership from flapping. */
    public static final long MARGIN_BYTES = 128 * MIB;

    private final Path directory;
    private final EpochClock clock;
    private final Actions actions;
    private volatile boolean isRejecting;

    private long nextMs;

    public interface Actions {
        /** Transfers leadership to a node with more than the given free space, if there is one. */
        void transferToNodeWithSpace(long freeBytes) throws IOException;
    }

    public DiskMonitor(Path directory, EpochClock clock, Actions actions) {
        this.directory = directory;
        this.clock = clock;
        this.actions = actions;
    }

    /** Records whether the log rejects messages because the disk is full. */
    public void setFull(boolean isFull) {
        isRejecting = isFull;
    }

    public long freeBytes() {
        return directory.toFile().getUsableSpace();
    }

    public long totalBytes() {
        return directory.toFile().getTotalSpace();
    }

    /** Returns whether a few more batches fit on the disk. Thread-safe. */
    public boolean hasFreeSpace() {
        return freeBytes() >= ShardFiles.FREE_BYTES_MIN;
    }

    public void check(boolean isLeading) {
        long nowMs = clock.time();
        if (nowMs < nextMs && nowMs >= nextMs - CHECK_INTERVAL_MS) {
            return;
        }
        nextMs = nowMs + CHECK_INTERVAL_MS;
        try {
            if (isLeading && isRejecting) {
                actions.transferToNodeWithSpace(freeBytes() + MARGIN_BYTES);
            }
        } catch (IOException | IllegalStateException e) {
            LOG.warn("No node with free disk space was found; retrying", e);
        }
    }
}
