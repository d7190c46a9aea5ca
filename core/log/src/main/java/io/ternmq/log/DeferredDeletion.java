package io.ternmq.log;

import io.ternmq.log.checkpoint.CheckpointSummary;
import io.ternmq.log.checkpoint.Checkpoints;
import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.segment.DiskSpace;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.segment.SegmentFiles;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Decides when the files of trimmed and freed segments are deleted. Their messages are already invisible, but as long
 * as the files exist, a backup can copy them, and a point-in-time restore can undo a purge, a deletion or an expiry.
 *
 * <p>If backups are taken, a segment stays until every destination has it. Otherwise it stays for the grace period.
 * It never stays if the disk is nearly full or the log exceeds its size limit, and always while a checkpoint needs it.
 * A file that a running backup has yet to read stays longer, but not until sends are rejected. The file that was freed
 * first goes first, because an undo needs all the files that were freed after its point in time.
 * Each replica decides for itself. Writer thread only, except where stated.
 */
final class DeferredDeletion {
    /** A destination without a schedule counts as abandoned if it has had no backup for this long. */
    static final long DESTINATION_IDLE_MS_MAX = TimeUnit.DAYS.toMillis(3);

    private static final long CHECK_MS = 200;

    /** The free space that kept segments leave, besides the reserve, is the largest of these three amounts. */
    private static final int FREE_SEGMENTS_MIN = 4;

    private static final long FREE_BYTES_MIN = 256L * 1024 * 1024;
    private static final int FREE_DISK_DIVISOR = 20;

    /** A file that a running backup needs goes only if less than this part of the disk is free, besides the reserve. */
    private static final int PINNED_FREE_DISK_DIVISOR = 10;

    private final SegmentFiles files;
    private final OpenPins pins;
    private final Checkpoints checkpoints;
    private final LogState state;
    private final LongSupplier reserveBytes;

    /** Freed ranges whose records, and the copies before them, may not be durable yet. */
    private final Queue<Freed> pending = new ArrayDeque<>();

    private volatile PositionRanges released = PositionRanges.EMPTY;

    /** The released segments that still have files, in the order in which they were freed. */
    private final Set<Segment> kept = new LinkedHashSet<>();

    private volatile long pinnedBytes;
    private boolean isChanged;
    private int checkedPinCount;
    private long checkedMs;
    private long checkedCheckpoint;
    private boolean waitsForCheckpoint;

    private record Freed(long begin, long end, long recordPosition) {}

    DeferredDeletion(
            SegmentFiles files, OpenPins pins, Checkpoints checkpoints, LogState state, LongSupplier reserveBytes) {
        this.files = files;
        this.pins = pins;
        this.checkpoints = checkpoints;
        this.state = state;
        this.reserveBytes = reserveBytes;
    }

    /** Returns the ranges whose files may be deleted. Thread-safe. */
    PositionRanges released() {
        return released;
    }

    /** Returns the size of the files that are kept because a running backup has not read them. Thread-safe. */
    long pinnedBytes() {
        return pinnedBytes;
    }

    /** Call after recovery, when everything is durable. */
    void resume(PositionRanges deleted) {
        pending.clear();
        released = deleted;
        kept.clear();
        files.coveredBy(released).stream()
                .sorted(Comparator.comparingLong(segment -> checkpoints.firstWithout(segment.begin(), segment.end())))
                .forEachOrdered(kept::add);
        isChanged = true;
    }

    void onTrimmed(long position) {
        release(0, position);
    }

    void onFreed(long begin, long end, long recordPosition) {
        pending.add(new Freed(begin, end, recordPosition));
    }

    /** Releases the freed ranges whose records are before a position, and returns whether others are left. */
    boolean onDurable(long position) {
        while (!pending.isEmpty() && pending.element().recordPosition < position) {
            Freed freed = pending.remove();
            release(freed.begin, freed.end);
        }
        return !pending.isEmpty();
    }

    private void release(long begin, long end) {
        released = released.with(begin, end);
        kept.addAll(files.coveredBy(released));
        isChanged = true;
    }

    /** Returns whether a deletion, or the grace period before it, waits for the next checkpoint. */
    boolean waitsForCheckpoint() {
        return waitsForCheckpoint;
    }

    /** Retires the segments that are due, and returns whether there were any. Checks a few times a second. */
    boolean update(LogSettings.RetentionPolicy policy, long nowMs) {
        if (!isChanged
                && pins.closedCount() == checkedPinCount
                && Math.abs(nowMs - checkedMs) < CHECK_MS
                && checkpoints.newestPosition() == checkedCheckpoint) {
            return false;
        }
        isChanged = false;
        checkedMs = nowMs;
        checkedPinCount = pins.closedCount();
        checkedCheckpoint = checkpoints.newestPosition();
        PositionRanges beforeGrace = checkpoints.keepStateOf(nowMs - policy.graceMs(), policy.graceMs(), gone());
        OptionalLong backedUp = backedUpPosition(policy, nowMs);
        return retire(
                policy,
                segment -> policy.graceMs() > 0
                        && (backedUp.isPresent()
                                ? segment.end() > backedUp.getAsLong()
                                : !beforeGrace.covers(segment.begin(), segment.end())));
    }

    /** Like {@link #update}, for a policy without a grace period. */
    boolean retireAtOnce(LogSettings.RetentionPolicy policy) {
        return policy.graceMs() == 0 && retire(policy, segment -> false);
    }

    /** Returns the released ranges that have no file. Thread-safe. */
    PositionRanges gone() {
        PositionRanges missing = files.missing();
        return missing.without(missing.without(released));
    }

    private boolean retire(LogSettings.RetentionPolicy policy, Predicate<Segment> isWanted) {
        kept.addAll(files.coveredBy(released)); // a segment may have been the active one when it was released
        waitsForCheckpoint = false;
        if (kept.isEmpty()) {
            pinnedBytes = 0;
            return false;
        }
        DiskSpace disk = DiskSpace.of(files.directory());
        long excessBytes = files.writtenPosition() - files.missing().bytes() - policy.bytesMax();
        synchronized (pins) {
            List<Segment> pinned = new ArrayList<>();
            List<Segment> others = new ArrayList<>();
            kept.forEach(segment -> (pins.needs(segment) ? pinned : others).add(segment));
            List<Segment> due =
                    chooseDue(others, isWanted, Math.max(excessBytes, freeBytesMin(disk) - spareBytes(disk)));
            long pinnedFreeBytesMin = Math.min(freeBytesMin(disk), disk.totalBytes() / PINNED_FREE_DISK_DIVISOR);
            List<Segment> unpinned = chooseDue(pinned, any -> true, pinnedFreeBytesMin - spareBytes(disk) - bytes(due));
            pinnedBytes = bytes(pinned) - bytes(unpinned);
            due.addAll(unpinned);
            due.forEach(kept::remove);
            files.retire(due);
            return !due.isEmpty();
        }
    }

    /** Returns the segments that are not wanted, and as many of the first ones as free so many bytes. */
    private List<Segment> chooseDue(List<Segment> segments, Predicate<Segment> isWanted, long wantedBytes) {
        List<Segment> due = new ArrayList<>();
        List<CheckpointSummary> retained = checkpoints.retained();
        long missingBytes = wantedBytes;
        for (Segment segment : segments) {
            if (missingBytes <= 0 && isWanted.test(segment)) {
                // The grace period begins with the first checkpoint that does not need the segment.
                waitsForCheckpoint |=
                        retained.isEmpty() || !retained.get(0).deleted().covers(segment.begin(), segment.end());
                continue;
            }
            missingBytes -= segment.end() - segment.begin();
            if (segment.end() <= checkpoints.replayablePosition()) {
                due.add(segment);
            } else {
                waitsForCheckpoint = true;
            }
        }
        return due;
    }

    private static long bytes(List<Segment> segments) {
        return segments.stream()
                .mapToLong(segment -> segment.end() - segment.begin())
                .sum();
    }

    private OptionalLong backedUpPosition(LogSettings.RetentionPolicy policy, long nowMs) {
        List<LogState.BackupPosition> backups = state.backupPositions();
        if (policy.hasScheduledBackups() && backups.stream().noneMatch(LogState.BackupPosition::isOwn)) {
            return OptionalLong.of(0);
        }
        return backups.stream()
                .filter(backup -> (backup.isOwn() && policy.hasScheduledBackups())
                        || nowMs - backup.timeMs() <= DESTINATION_IDLE_MS_MAX)
                .mapToLong(LogState.BackupPosition::position)
                .min();
    }

    private long freeBytesMin(DiskSpace disk) {
        return Math.max(
                Math.max(FREE_BYTES_MIN, FREE_SEGMENTS_MIN * (long) files.segmentBytes()),
                disk.totalBytes() / FREE_DISK_DIVISOR);
    }

    private long spareBytes(DiskSpace disk) {
        return Math.max(0, disk.usableBytes() - reserveBytes.getAsLong());
    }
}
