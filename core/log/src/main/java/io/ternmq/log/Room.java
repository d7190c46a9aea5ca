package io.ternmq.log;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.EpochClock;

/**
 * Decides whether a write fits on the disk. Queries the file system at most every {@value #ASK_EVERY_MS} ms unless
 * space is low. Client messages must leave the reserve free. Control records and copied-forward records may use the
 * reserve and then the preallocated zeros, which no other process can take. Writer thread only, except for
 * {@link #full} and {@link #usableBytes}.
 */
final class Room {
    private static final long ASK_EVERY_MS = 200;
    /**
     * With less free space than this or the reserve, index files are preallocated and the file system is queried after
     * each write.
     */
    private static final long LITTLE_BYTES = 16L * 1024 * 1024;
    /** A failed write is attributed to a full disk if less than this would have remained after it. */
    private static final long SLACK_BYTES = 1024 * 1024;

    private final SegmentFiles files;
    private final Failure failure;
    private final BooleanSupplier indexRoom;
    private final long reserveBytes;
    private final long aheadBytesLow;
    private final EpochClock clock;
    private final LogListener listener;
    private long askedMs = Long.MIN_VALUE;
    private long askedPosition;
    private long usableBytes;
    private boolean stalled;
    private boolean told;
    /** Set by the preallocation task, which rechecks periodically. */
    private volatile boolean full;

    /**
     * Creates the guard.
     *
     * @param indexRoom preallocates the index space that a command needs and returns whether it succeeded
     */
    Room(
            SegmentFiles files,
            Failure failure,
            BooleanSupplier indexRoom,
            LogSettings settings,
            EpochClock clock,
            LogListener listener) {
        this.files = files;
        this.failure = failure;
        this.indexRoom = indexRoom;
        this.reserveBytes = settings.reserveBytes();
        this.aheadBytesLow = settings.zeroFillAheadBytes() / 2;
        this.clock = clock;
        this.listener = listener;
    }

    void full(boolean newFull) {
        full = newFull;
    }

    boolean full() {
        return full;
    }

    /** Returns whether the preallocated space is running low and the disk has space for more. */
    boolean wantsFill() {
        Segment active = files.active();
        return !full && active.filledEnd() - active.end() < aheadBytesLow;
    }

    /**
     * Returns whether a write fits.
     *
     * @param bytes the size to write, including the buffered batch
     * @param carried whether the write may use the reserve and the preallocated space
     */
    boolean holds(long bytes, boolean carried) {
        long nowMs = clock.time();
        boolean isNew = askAgain(nowMs);
        boolean holds = admits(bytes, carried);
        if (!holds && carried && !isNew) {
            ask(nowMs); // space may have been freed, and such a write may not get a second chance
            holds = admits(bytes, true);
        }
        if (!holds) {
            tell(true);
        } else if (!carried) {
            tell(false);
        }
        return holds;
    }

    private boolean admits(long bytes, boolean carried) {
        return !stalled
                && (carried ? isFilled(bytes) || isFree(bytes) : !full && isFree(bytes + reserveBytes))
                && (isFree(bytes + Math.max(reserveBytes, LITTLE_BYTES)) || indexRoom.getAsBoolean());
    }

    /**
     * Called after a failed write. If the disk is full, {@link #holds} returns false until {@link #written} is called.
     *
     * @return whether the disk is full, so that the same write can be retried later
     */
    boolean isStalledBy(long bytes) {
        ask(clock.time());
        stalled = usableBytes < bytes + SLACK_BYTES;
        if (stalled) {
            tell(true);
        }
        return stalled;
    }

    /** Called when all buffered data has been written. */
    void written() {
        stalled = false;
    }

    private void tell(boolean isFull) {
        if (isFull != told) {
            told = isFull;
            listener.diskFull(isFull);
        }
    }

    /** Returns whether the bytes fit into preallocated space, in this segment or the spare one. */
    private boolean isFilled(long bytes) {
        Segment active = files.active();
        return bytes <= active.filledEnd() - active.end()
                || (active.filledEnd() >= active.begin() + files.segmentBytes()
                        && bytes <= files.spare().filledBytes());
    }

    private boolean isFree(long bytes) {
        return usableBytes - (files.writtenPosition() - askedPosition) >= bytes;
    }

    /** Queries the file system if due, and returns whether it did. */
    private boolean askAgain(long nowMs) {
        boolean isOld = nowMs - askedMs >= ASK_EVERY_MS || nowMs < askedMs || askedMs == Long.MIN_VALUE;
        boolean isDue = isOld || (usableBytes < reserveBytes + LITTLE_BYTES && files.writtenPosition() > askedPosition);
        if (isDue) {
            ask(nowMs);
        }
        return isDue;
    }

    private void ask(long nowMs) {
        askedMs = nowMs;
        askedPosition = files.writtenPosition();
        try {
            usableBytes = usableBytes();
        } catch (IOException e) {
            usableBytes = 0; // treat an I/O error as a full disk
        }
    }

    /**
     * Queries the file system for free bytes. Thread-safe.
     *
     * @throws LogFailedException if the log's directory was deleted, since writes to its open files would be lost
     */
    long usableBytes() throws IOException {
        try {
            return files.directory().usableBytes();
        } catch (NoSuchFileException gone) {
            throw failure.fail("access to the log directory", gone);
        }
    }
}
