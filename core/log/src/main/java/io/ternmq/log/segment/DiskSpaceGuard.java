package io.ternmq.log.segment;

import io.ternmq.log.fault.LogFailedException;
import io.ternmq.log.fault.LogFailureLatch;
import io.ternmq.log.fault.LogListener;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.EpochClock;

/**
 * Decides whether a write fits on the disk. Queries the file system at most every {@value #REFRESH_INTERVAL_MS} ms
 * unless space is low.
 *
 * <p>Client messages must leave the disk reserve free. Control records, and existing records that are copied to the
 * end of the log, may use the reserve. After that they may use the zero-filled space preallocated in segment files,
 * which no other process can take.
 *
 * <p>On a leader, a write must also fit on the disks of a quorum ({@link ReplicaDisks}).
 *
 * <p>Writer thread only, except for {@link #full} and where stated.
 */
public final class DiskSpaceGuard {
    private static final long REFRESH_INTERVAL_MS = 200;
    /**
     * Space is low when it falls below this value or below the reserve. Index files are then preallocated, and the
     * file system is queried after each write.
     */
    private static final long LOW_SPACE_BYTES = 16L * 1024 * 1024;
    /** A failed write is attributed to a full disk if the write would have left fewer free bytes than this. */
    private static final long SLACK_BYTES = 1024 * 1024;

    /** What copies leave free on the followers, for their checkpoints and for the small records that free space. */
    private static final long FOLLOWER_RESERVE_BYTES = 8L * 1024 * 1024;

    /** The largest write that may use that reserve. It is more than a deletion needs, and less than a copy. */
    private static final long SMALL_WRITE_BYTES_MAX = 96 * 1024;

    private final ReplicaDisks replicas;
    private final SegmentFiles files;
    private final LogFailureLatch logFailureLatch;
    private final BooleanSupplier reserveIndexSpace;
    private final long reserveBytes;
    private final long aheadBytes;
    private final EpochClock clock;
    private final LogListener listener;
    private long refreshedMs = Long.MIN_VALUE;
    private long refreshedPosition;
    private long usableBytes;
    private volatile long measuredBytes = Long.MAX_VALUE;
    private volatile long copyReserveBytes;
    private volatile boolean stalled;

    private boolean reportedFull;

    /** The size of the last send, if it was rejected; otherwise 0. */
    private volatile long rejectedBytes;

    /** Whether the disk is full. The preallocation task sets this flag and rechecks the disk periodically. */
    private volatile boolean full;

    /** @param reserveIndexSpace preallocates the index space that a command needs and returns whether it succeeded */
    public DiskSpaceGuard(
            SegmentFiles files,
            LogFailureLatch logFailureLatch,
            BooleanSupplier reserveIndexSpace,
            long reserveBytes,
            int aheadBytes,
            EpochClock clock,
            LogListener listener) {
        this.replicas = new ReplicaDisks(clock);
        this.files = files;
        this.logFailureLatch = logFailureLatch;
        this.reserveIndexSpace = reserveIndexSpace;
        this.reserveBytes = reserveBytes;
        this.aheadBytes = aheadBytes;
        this.clock = clock;
        this.listener = listener;
    }

    /** Thread-safe. */
    public ReplicaDisks replicas() {
        return replicas;
    }

    /** Returns the free space of the fullest follower that a quorum needs, or {@link ReplicaDisks#UNLIMITED}. Thread-safe. */
    public long quorumFreeBytes() {
        return replicas.freeBytesAt(files.writtenPosition());
    }

    /** Returns how much of this free space copies may use, given that the followers store them too. Thread-safe. */
    public long bytesForCopies(long freeBytes) {
        return Math.min(freeBytes, Math.max(0, quorumFreeBytes() - FOLLOWER_RESERVE_BYTES));
    }

    public void full(boolean newFull) {
        full = newFull;
    }

    /** Keeps this many bytes free in addition to the reserve. */
    public void reserveForCopies(long bytes) {
        copyReserveBytes = bytes;
    }

    /** Returns the free space that clients' messages may not use. Thread-safe. */
    public long reservedBytes() {
        return reserveBytes + copyReserveBytes;
    }

    /** Returns whether the last rejected send, or any other, would be rejected with this free space. Thread-safe. */
    public boolean rejectsSends(long freeBytes) {
        return stalled || full || freeBytes - rejectedBytes < reservedBytes() || !fitsQuorum(rejectedBytes, false);
    }

    /** Like {@link #rejectsSends(long)}, with the free space that was last measured. Thread-safe. */
    public boolean rejectsSends() {
        return rejectsSends(measuredBytes);
    }

    /** Thread-safe. */
    public void onMeasured(long freeBytes) {
        measuredBytes = freeBytes;
    }

    /** Like {@link #fits} for a client's messages, but records no rejection. */
    public boolean hasHeadroom(long bytes) {
        var _ = refreshIfDue(clock.time());
        return admits(bytes, false);
    }

    public boolean full() {
        return full;
    }

    /**
     * Returns whether more segment space should be preallocated now and the disk has space for it. Each preallocation
     * step delays the writer, so several steps should not run back to back.
     */
    public boolean needsPreallocation() {
        Segment active = files.active();
        return !full
                && active.filledEnd() - active.end() < aheadBytes
                && (active.filledEnd() < active.begin() + files.segmentBytes()
                        || files.spare().filledBytes() == 0);
    }

    /**
     * Returns whether a write fits.
     *
     * @param bytes the size to write, including the buffered batch
     * @param mayUseReserve whether the write may use the reserve and the preallocated space
     */
    public boolean fits(long bytes, boolean mayUseReserve) {
        long nowMs = clock.time();
        boolean refreshed = refreshIfDue(nowMs);
        boolean fits = admits(bytes, mayUseReserve);
        if (!fits && mayUseReserve && !refreshed) {
            // Check again: space may have been freed, and a write that may use the reserve might not be retried.
            refresh(nowMs);
            fits = admits(bytes, true);
        }
        if (!mayUseReserve && (!fits || rejectedBytes != 0)) {
            rejectedBytes = fits ? 0 : bytes;
        }
        if (!fits) {
            notifyIfChanged(true);
        } else if (!mayUseReserve) {
            notifyIfChanged(false);
        }
        return fits;
    }

    /** Returns how much space to free so that a write that may use the reserve certainly {@link #fits}. */
    public long bytesToFit(long bytes) {
        return bytes + Math.max(0, Math.max(reserveBytes, LOW_SPACE_BYTES) - usableBytes);
    }

    private boolean admits(long bytes, boolean mayUseReserve) {
        return !stalled
                && fitsQuorum(bytes, mayUseReserve)
                && (mayUseReserve
                        ? isPreallocated(bytes) || isFree(bytes)
                        : !full && isFree(bytes + reserveBytes + copyReserveBytes))
                && (isFree(bytes + Math.max(reserveBytes, LOW_SPACE_BYTES)) || reserveIndexSpace.getAsBoolean());
    }

    private boolean fitsQuorum(long bytes, boolean mayUseReserve) {
        return mayUseReserve
                ? bytes <= SMALL_WRITE_BYTES_MAX || quorumFreeBytes() - bytes >= FOLLOWER_RESERVE_BYTES
                : quorumFreeBytes() - bytes >= followerReserveBytes() + copyReserveBytes;
    }

    /** However small the reserve is, copies can use most of it on a follower too. */
    private long followerReserveBytes() {
        return Math.max(reserveBytes, FOLLOWER_RESERVE_BYTES + reserveBytes - reserveBytes / 4);
    }

    /**
     * Called after a failed write. If the disk is full, {@link #fits} returns false until {@link #onWritten} is called.
     *
     * @return whether the disk is full, so that the same write can be retried later
     */
    public boolean isStalledBy(long bytes) {
        refresh(clock.time());
        stalled = usableBytes < bytes + SLACK_BYTES;
        if (stalled) {
            notifyIfChanged(true);
        }
        return stalled;
    }

    /** Called when all buffered data has been written. */
    public void onWritten() {
        stalled = false;
    }

    private void notifyIfChanged(boolean isFull) {
        if (isFull != reportedFull) {
            reportedFull = isFull;
            listener.onDiskFull(isFull);
        }
    }

    /** Returns whether the bytes fit into preallocated space, in this segment or the spare one. */
    private boolean isPreallocated(long bytes) {
        Segment active = files.active();
        return bytes <= active.filledEnd() - active.end()
                || (active.filledEnd() >= active.begin() + files.segmentBytes()
                        && bytes <= files.spare().filledBytes());
    }

    private boolean isFree(long bytes) {
        return usableBytes - (files.writtenPosition() - refreshedPosition) >= bytes;
    }

    /** Queries the file system if due, and returns whether it did. */
    private boolean refreshIfDue(long nowMs) {
        boolean isStale =
                nowMs - refreshedMs >= REFRESH_INTERVAL_MS || nowMs < refreshedMs || refreshedMs == Long.MIN_VALUE;
        boolean isDue = isStale
                || (usableBytes < reserveBytes + LOW_SPACE_BYTES && files.writtenPosition() > refreshedPosition);
        if (isDue) {
            refresh(nowMs);
        }
        return isDue;
    }

    private void refresh(long nowMs) {
        refreshedMs = nowMs;
        refreshedPosition = files.writtenPosition();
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
    public long usableBytes() throws IOException {
        try {
            long bytes = files.directory().usableBytes();
            onMeasured(bytes);
            return bytes;
        } catch (NoSuchFileException gone) {
            throw logFailureLatch.fail("access to the log directory", gone);
        }
    }
}
