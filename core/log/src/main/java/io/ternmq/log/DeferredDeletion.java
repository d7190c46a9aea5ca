package io.ternmq.log;

import io.ternmq.log.checkpoint.Checkpoints;
import io.ternmq.log.segment.DiskSpace;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.segment.SegmentFiles;
import io.ternmq.log.storage.LogDirectory;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when the files of trimmed segments are deleted. Their messages are already invisible, but as long as the
 * files exist, a backup can copy them, and a point-in-time restore can undo a purge, a deletion or an expiry.
 *
 * <p>If backups are taken, a segment stays until every destination has it. Otherwise it stays for the grace period.
 * It never stays if the disk is nearly full or the log exceeds its size limit. Each replica decides for itself. Writer
 * thread only.
 */
final class DeferredDeletion {
    /** A destination without a schedule counts as abandoned if it has had no backup for this long. */
    static final long DESTINATION_IDLE_MS_MAX = TimeUnit.DAYS.toMillis(3);

    private static final long CHECK_MS = 200;
    /** The free space that kept segments leave, besides the reserve, is the largest of these three amounts. */
    private static final int FREE_SEGMENTS_MIN = 4;

    private static final long FREE_BYTES_MIN = 256L * 1024 * 1024;
    private static final int FREE_DISK_DIVISOR = 20;

    private final SegmentFiles files;
    private final Checkpoints checkpoints;
    private final LogState state;
    private final LogDirectory directory;
    private final LongSupplier reserveBytes;
    private long keptPosition;
    private long checkedMs;

    DeferredDeletion(
            SegmentFiles files,
            Checkpoints checkpoints,
            LogState state,
            LogDirectory directory,
            LongSupplier reserveBytes) {
        this.files = files;
        this.checkpoints = checkpoints;
        this.state = state;
        this.directory = directory;
        this.reserveBytes = reserveBytes;
    }

    /** Returns the position from which segments must stay on the disk. */
    long keptPosition(LogSettings.RetentionPolicy policy) {
        return policy.graceMs() == 0 ? Long.MAX_VALUE : keptPosition;
    }

    /** Recomputes {@link #keptPosition}, at most a few times a second. */
    void update(LogSettings.RetentionPolicy policy, long startPosition, long nowMs) {
        if (Math.abs(nowMs - checkedMs) < CHECK_MS) {
            return;
        }
        checkedMs = nowMs;
        long gracePosition = checkpoints.keepStateOf(nowMs - policy.graceMs(), policy.graceMs(), files.startPosition());
        if (policy.graceMs() > 0) {
            long wanted = backedUpPosition(policy, nowMs).orElse(gracePosition);
            boolean keepsAny = files.all()[0].end() <= startPosition;
            keptPosition = keepsAny ? Math.max(wanted, affordablePosition(policy)) : wanted;
        }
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

    /** Returns the position from which the log fits both its size limit and the disk. */
    private long affordablePosition(LogSettings.RetentionPolicy policy) {
        DiskSpace disk = DiskSpace.of(directory);
        long freeBytes = Math.max(
                Math.max(FREE_BYTES_MIN, FREE_SEGMENTS_MIN * (long) files.segmentBytes()),
                disk.totalBytes() / FREE_DISK_DIVISOR);
        long missingBytes = Math.max(
                freeBytes - Math.max(0, disk.usableBytes() - reserveBytes.getAsLong()),
                files.writtenPosition() - files.startPosition() - policy.bytesMax());
        for (Segment segment : files.all()) {
            if (segment.begin() - files.startPosition() >= missingBytes) {
                return segment.begin();
            }
        }
        return files.writtenPosition();
    }
}
