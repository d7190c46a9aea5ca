package io.ternmq.log;

import io.ternmq.log.append.CommandLimits;
import io.ternmq.log.key.KeyIndex;
import io.ternmq.protocol.message.MessageRecordLayout;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * The limits and intervals of a log, validated on construction.
 *
 * @param segmentBytes size at which a segment is rolled, at an entry boundary
 * @param zeroFillAheadBytes how much is preallocated with zeros ahead of the writer
 * @param entryBytes size at which an entry is closed, at a command boundary
 * @param recordBytesMax maximum record size
 * @param commandBytesMax maximum command size, counted as in {@link CommandLimits}
 * @param bodyBytesMax above the usual 4 MiB, it raises the two limits before it
 * @param reserveBytes free disk space reserved for control records and for existing records that are copied to the end
 *     of the log
 * @param keyRunEntries number of keys per sorted run of the key index
 * @param scrubBytesPerSecond read rate of the background scan for corruption; 0 disables the scan
 * @param backgroundThread false if the log has no maintenance thread and its owner calls {@link CommitLog#maintain}
 * @param newLogId the id to use if a new log is created; any number
 */
public record LogSettings(
        int segmentBytes,
        int zeroFillAheadBytes,
        int entryBytes,
        int recordBytesMax,
        int commandBytesMax,
        int bodyBytesMax,
        RetentionPolicy retention,
        long reserveBytes,
        CheckpointInterval checkpoint,
        int keyRunEntries,
        int scrubBytesPerSecond,
        boolean backgroundThread,
        long newLogId) {
    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;
    private static final long HOUR_MS = 3_600_000;

    public LogSettings {
        requireRange("segmentBytes", segmentBytes, 4 * KIB, Integer.MAX_VALUE);
        requireRange("zeroFillAheadBytes", zeroFillAheadBytes, 0, 64 * MIB);
        requireRange("entryBytes", entryBytes, 1, 4 * MIB);
        requireRange("recordBytesMax", recordBytesMax, 128, 8 * MIB);
        long largest = CommandLimits.messageBytes(recordBytesMax, CommandLimits.KEYS_MAX);
        requireRange("commandBytesMax", commandBytesMax, largest, 16 * MIB);
        requireRange(
                "bodyBytesMax",
                bodyBytesMax,
                MessageRecordLayout.BODY_BYTES_MAX,
                MessageRecordLayout.LARGE_BODY_BYTES_MAX);
        requireRange("reserveBytes", reserveBytes, 0, Long.MAX_VALUE);
        requireRange("keyRunEntries", keyRunEntries, KeyIndex.RECORD_KEY_COUNT_MAX, 64 * KIB);
        requireRange("scrubBytesPerSecond", scrubBytesPerSecond, 0, Integer.MAX_VALUE);
    }

    /**
     * @param ageMs segments whose last entry is older than this are deleted
     * @param bytesMax the oldest segments are deleted while the log is larger than this
     * @param graceMs how long trimmed segments stay on the disk if no backups are taken; 0 never keeps them
     * @param hasScheduledBackups whether trimmed segments wait for the next scheduled backup, however late it is
     * @param erasureMs the time within which the segments of purged and deleted messages are freed
     * @param sparesBacklogs whether {@code bytesMax} deletes only what nobody is owed, because no user has chosen it
     */
    public record RetentionPolicy(
            long ageMs,
            long bytesMax,
            long graceMs,
            boolean hasScheduledBackups,
            long erasureMs,
            boolean sparesBacklogs) {
        public RetentionPolicy(long ageMs, long bytesMax, long graceMs, boolean hasScheduledBackups, long erasureMs) {
            this(ageMs, bytesMax, graceMs, hasScheduledBackups, erasureMs, false);
        }

        public RetentionPolicy(long ageMs, long bytesMax, long graceMs, boolean hasScheduledBackups) {
            this(ageMs, bytesMax, graceMs, hasScheduledBackups, 24 * HOUR_MS);
        }
        /** Creates a policy under which trimmed segments are deleted at once. */
        public RetentionPolicy(long ageMs, long bytesMax) {
            this(ageMs, bytesMax, 0, false);
        }

        public RetentionPolicy {
            requireRange("retention.ageMs", ageMs, 1, Long.MAX_VALUE);
            requireRange("retention.bytesMax", bytesMax, 1, Long.MAX_VALUE);
            requireRange("retention.graceMs", graceMs, 0, Long.MAX_VALUE);
            requireRange("retention.erasureMs", erasureMs, 1, Long.MAX_VALUE);
        }

        public RetentionPolicy sparingBacklogs() {
            return new RetentionPolicy(ageMs, bytesMax, graceMs, hasScheduledBackups, erasureMs, true);
        }
    }

    /**
     * The checkpoint interval. A checkpoint is due when either limit is reached and the log has new records.
     *
     * @param bytes bytes appended since the last checkpoint
     * @param ms milliseconds since the last checkpoint
     */
    public record CheckpointInterval(long bytes, long ms) {
        public CheckpointInterval {
            requireRange("checkpoint.bytes", bytes, 1, Long.MAX_VALUE);
            requireRange("checkpoint.ms", ms, 1, Long.MAX_VALUE);
        }
    }

    public CommandLimits limits() {
        return new CommandLimits(recordBytesMax, commandBytesMax);
    }

    /** Returns the limits once every replica can hold large messages. */
    CommandLimits raisedLimits() {
        return bodyBytesMax > MessageRecordLayout.BODY_BYTES_MAX ? CommandLimits.forBodies(bodyBytesMax) : limits();
    }

    /** Returns the defaults, with a new random log id. */
    public static LogSettings defaults() {
        return new LogSettings(
                256 * MIB,
                4 * MIB,
                256 * KIB,
                4 * MIB + 64 * KIB,
                10 * MIB,
                MessageRecordLayout.BODY_BYTES_MAX,
                new RetentionPolicy(7 * 24 * HOUR_MS, Long.MAX_VALUE),
                64L * MIB,
                new CheckpointInterval(128L * MIB, HOUR_MS / 6),
                64 * KIB,
                4 * MIB,
                true,
                ThreadLocalRandom.current().nextLong());
    }

    public LogSettings withSizes(int newSegmentBytes, int newZeroFillAheadBytes, int newEntryBytes) {
        return with(copy -> {
            copy.segmentBytes = newSegmentBytes;
            copy.zeroFillAheadBytes = newZeroFillAheadBytes;
            copy.entryBytes = newEntryBytes;
        });
    }

    public LogSettings withLimits(int newRecordBytesMax, int newCommandBytesMax) {
        return with(copy -> {
            copy.recordBytesMax = newRecordBytesMax;
            copy.commandBytesMax = newCommandBytesMax;
        });
    }

    public LogSettings withBodyBytesMax(int newBodyBytesMax) {
        return with(copy -> copy.bodyBytesMax = newBodyBytesMax);
    }

    public LogSettings withSpace(RetentionPolicy newRetention, long newReserveBytes) {
        return with(copy -> {
            copy.retention = newRetention;
            copy.reserveBytes = newReserveBytes;
        });
    }

    public LogSettings withCheckpoint(CheckpointInterval newCheckpoint) {
        return with(copy -> copy.checkpoint = newCheckpoint);
    }

    /** Returns a deterministic copy: no maintenance thread, and a fixed log id. */
    public LogSettings withoutBackgroundThread(long logId) {
        return with(copy -> {
            copy.backgroundThread = false;
            copy.newLogId = logId;
        });
    }

    public LogSettings withNewLogId(long logId) {
        return with(copy -> copy.newLogId = logId);
    }

    public LogSettings withScrub(int newScrubBytesPerSecond) {
        return with(copy -> copy.scrubBytesPerSecond = newScrubBytesPerSecond);
    }

    public LogSettings withKeyRunEntries(int newKeyRunEntries) {
        return with(copy -> copy.keyRunEntries = newKeyRunEntries);
    }

    private LogSettings with(Consumer<Copy> change) {
        Copy copy = new Copy(this);
        change.accept(copy);
        return new LogSettings(
                copy.segmentBytes,
                copy.zeroFillAheadBytes,
                copy.entryBytes,
                copy.recordBytesMax,
                copy.commandBytesMax,
                copy.bodyBytesMax,
                copy.retention,
                copy.reserveBytes,
                copy.checkpoint,
                copy.keyRunEntries,
                copy.scrubBytesPerSecond,
                copy.backgroundThread,
                copy.newLogId);
    }

    private static final class Copy {
        int segmentBytes;
        int zeroFillAheadBytes;
        int entryBytes;
        int recordBytesMax;
        int commandBytesMax;
        int bodyBytesMax;
        RetentionPolicy retention;
        long reserveBytes;
        CheckpointInterval checkpoint;
        int keyRunEntries;
        int scrubBytesPerSecond;
        boolean backgroundThread;
        long newLogId;

        Copy(LogSettings from) {
            segmentBytes = from.segmentBytes;
            zeroFillAheadBytes = from.zeroFillAheadBytes;
            entryBytes = from.entryBytes;
            recordBytesMax = from.recordBytesMax;
            commandBytesMax = from.commandBytesMax;
            bodyBytesMax = from.bodyBytesMax;
            retention = from.retention;
            reserveBytes = from.reserveBytes;
            checkpoint = from.checkpoint;
            keyRunEntries = from.keyRunEntries;
            scrubBytesPerSecond = from.scrubBytesPerSecond;
            backgroundThread = from.backgroundThread;
            newLogId = from.newLogId;
        }
    }

    private static void requireRange(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: " + min + ".." + max + ")");
        }
    }
}
