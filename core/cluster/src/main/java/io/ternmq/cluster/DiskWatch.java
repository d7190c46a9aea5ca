package io.ternmq.cluster;

import java.io.IOException;
import java.nio.file.Path;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks each second whether the disk is full. A leader with a full disk rejects sends, so it transfers leadership to a node with free
 * space. One thread, except for {@link #refuses}, {@link #hasRoom} and {@link #roomBytes}.
 */
final class DiskWatch {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);
    private static final long LOOK_MS = 1_000;

    private static final long MIB = 1024 * 1024;
    /** Enough for a few batches of the maximum size. */
    private static final long ROOM_BYTES_MIN = 32 * MIB;
    /** The extra free space that a new leader must have, to prevent leadership from flapping. */
    static final long MORE_BYTES = 128 * MIB;

    private final Path folder;
    private final EpochClock clock;
    private final Actions actions;
    private volatile boolean refuses;

    private long nextMs;

    interface Actions {
        /** Transfers leadership to a node with more than the given free space, if there is one. */
        void letLeadWhoHasMore(long roomBytes) throws IOException;
    }

    DiskWatch(Path folder, EpochClock clock, Actions actions) {
        this.folder = folder;
        this.clock = clock;
        this.actions = actions;
    }

    /** Records whether the log rejects messages because the disk is full. */
    void refuses(boolean isFull) {
        refuses = isFull;
    }

    long roomBytes() {
        return folder.toFile().getUsableSpace();
    }

    /** Returns whether a few more batches fit on the disk. Thread-safe. */
    boolean hasRoom() {
        return roomBytes() >= ROOM_BYTES_MIN;
    }

    void look(boolean isLeading) {
        long nowMs = clock.time();
        if (nowMs < nextMs && nowMs >= nextMs - LOOK_MS) {
            return;
        }
        nextMs = nowMs + LOOK_MS;
        try {
            if (isLeading && refuses) {
                actions.letLeadWhoHasMore(roomBytes() + MORE_BYTES);
            }
        } catch (IOException | IllegalStateException e) {
            LOG.warn("No node with free disk space was found; retrying", e);
        }
    }
}
