package io.ternmq.log.maintenance;

import io.ternmq.log.fault.LogFailureLatch;
import io.ternmq.log.segment.DiskSpaceGuard;
import io.ternmq.log.segment.LogFlusher;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Preallocates space by writing and fsyncing zeros ahead of the writer, so that a foreground fsync need not flush file
 * metadata. Also prepares the spare file that becomes the next segment. Runs on the maintenance thread.
 *
 * <p>When free space falls to the disk reserve, normal preallocation stops and the free space is rechecked
 * periodically. A small range is still kept preallocated, which guarantees space for control records.
 */
public final class SegmentPreallocator implements Maintenance.Task {
    private static final int STEP_BYTES_MAX = 1024 * 1024;

    /**
     * The bytes preallocated per step while preallocation keeps up with the writer. The step is small because a
     * producer's fsync waits for it, and a full-size step takes 2 to 4 ms. If preallocation falls behind on a slow
     * disk, it uses full-size steps, which need fewer fsyncs.
     */
    private static final int SHORT_STEP_BYTES = 256 * 1024;

    private static final long CHECK_INTERVAL_MS = 500;
    /** Bytes kept preallocated on a full disk. */
    private static final int MINIMUM_BYTES = 512 * 1024;

    private static final int MINIMUM_STEP_BYTES = 64 * 1024;
    /**
     * Preallocation pauses during a bulk load only if this much space is free beyond the disk reserve. A nearly full
     * disk still needs preallocation, so that control records can be written once it is full.
     */
    private static final long AMPLE_BYTES = 1024L * 1024 * 1024;

    private static final long RATE_WINDOW_MS = 200;
    private static final long BULK_BYTES_PER_MS = 64 * 1024;

    /** With this many bytes for each fsync, any rate that fills it in one window is a bulk load. */
    private static final long BULK_BYTES_PER_FSYNC = 16 * 1024;

    private final SegmentFiles files;
    private final LogFlusher flusher;
    private final DiskSpaceGuard diskSpaceGuard;
    private final LogFailureLatch logFailureLatch;
    private final int aheadBytes;
    private final int stepBytes;
    private final long reserveBytes;
    private final ByteBuffer zeros;
    private long nextCheckMs = Long.MIN_VALUE;
    private long checkedBegin;
    private long windowStartMs;
    private long windowStartPosition;
    private long windowStartFsyncCount;
    private boolean isBulkLoad;
    private boolean isSpaceAmple;

    public SegmentPreallocator(
            SegmentFiles files,
            LogFlusher flusher,
            DiskSpaceGuard diskSpaceGuard,
            LogFailureLatch logFailureLatch,
            long reserveBytes,
            int aheadBytes,
            int segmentBytes) {
        this.files = files;
        this.flusher = flusher;
        this.diskSpaceGuard = diskSpaceGuard;
        this.logFailureLatch = logFailureLatch;
        this.aheadBytes = aheadBytes;
        this.stepBytes = Math.min(STEP_BYTES_MAX, Math.max(1, Math.min(aheadBytes, segmentBytes)));
        this.reserveBytes = reserveBytes;
        this.zeros = ByteBuffer.allocateDirect(stepBytes);
    }

    @Override
    public boolean work(long nowMs) {
        Segment active = files.active();
        if (active.begin() != checkedBegin) { // a new segment needs its minimum at once, also on a full disk
            checkedBegin = active.begin();
            nextCheckMs = Long.MIN_VALUE;
        }
        if (diskSpaceGuard.full() && nowMs < nextCheckMs) {
            return false;
        }
        long limit = active.begin() + files.segmentBytes();
        boolean fills =
                !isBulkLoad(nowMs) && active.filledEnd() - active.end() < aheadBytes && active.filledEnd() < limit;
        boolean spares = !fills
                && aheadBytes > 0
                && limit - active.end() <= aheadBytes
                && files.spare().filledBytes() == 0;
        if (!fills && !spares && nowMs < nextCheckMs) {
            return false;
        }
        try {
            if (!hasSpace(fills ? stepBytes : spares ? aheadBytes : 1, nowMs)) {
                boolean hasFilled = fillMinimum(active, limit);
                nextCheckMs = hasFilled ? Long.MIN_VALUE : nextCheckMs;
                return hasFilled;
            }
            return fills ? fill(active, limit, step(active)) : spares && prepareSpare();
        } catch (IOException e) {
            markFull(nowMs); // harmless: only zeros were being written
            return false;
        }
    }

    /**
     * Returns whether the log grows so fast that preallocation should pause. Preallocation saves a metadata flush per
     * fsync, but writes every byte twice. At a high write rate, that costs more than it saves.
     */
    private boolean isBulkLoad(long nowMs) {
        long elapsedMs = nowMs - windowStartMs;
        if (elapsedMs >= RATE_WINDOW_MS || elapsedMs < 0) {
            long position = files.writtenPosition();
            long bytes = position - windowStartPosition;
            long fsyncCount = flusher.fsyncCount();
            boolean areFsyncsRare = bytes >= (fsyncCount - windowStartFsyncCount) * BULK_BYTES_PER_FSYNC;
            isBulkLoad = windowStartMs != 0
                    && elapsedMs > 0
                    && bytes / elapsedMs >= (areFsyncsRare ? BULK_BYTES_PER_FSYNC / RATE_WINDOW_MS : BULK_BYTES_PER_MS);
            windowStartFsyncCount = fsyncCount;
            windowStartMs = nowMs;
            windowStartPosition = position;
        }
        return isBulkLoad && isSpaceAmple;
    }

    private boolean hasSpace(int bytes, long nowMs) throws IOException {
        nextCheckMs = nowMs + CHECK_INTERVAL_MS;
        long usableBytes = diskSpaceGuard.usableBytes();
        isSpaceAmple = usableBytes - AMPLE_BYTES >= reserveBytes;
        boolean isFull = usableBytes - bytes < reserveBytes;
        diskSpaceGuard.full(isFull);
        return !isFull;
    }

    private void markFull(long nowMs) {
        isSpaceAmple = false;
        diskSpaceGuard.full(true);
        nextCheckMs = nowMs + CHECK_INTERVAL_MS;
    }

    private ByteBuffer step(Segment active) {
        boolean keepsUp = active.filledEnd() - active.end() >= aheadBytes / 2;
        return keepsUp ? zeros.clear().slice(0, Math.min(stepBytes, SHORT_STEP_BYTES)) : zeros;
    }

    private boolean fillMinimum(Segment active, long limit) throws IOException {
        boolean isShort = active.filledEnd() - active.end() < MINIMUM_BYTES;
        boolean hasSome = diskSpaceGuard.usableBytes() >= MINIMUM_STEP_BYTES;
        return isShort && hasSome && fill(active, limit, ByteBuffer.allocate(MINIMUM_STEP_BYTES));
    }

    private boolean fill(Segment active, long limit, ByteBuffer step) throws IOException {
        int bytes = (int) Math.min(step.capacity(), limit - active.filledEnd());
        if (bytes <= 0 || !active.fill(step.clear().limit(bytes))) {
            return false;
        }
        try {
            active.file().fsync();
        } catch (IOException e) {
            throw logFailureLatch.fail(
                    "fsync of a segment", e); // the failed fsync may have covered the writer's data too
        }
        return true;
    }

    private boolean prepareSpare() throws IOException {
        files.spare().prepare(zeros.clear(), Math.max(1, aheadBytes / stepBytes));
        return true;
    }
}
