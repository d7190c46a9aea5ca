package io.ternmq.log.recovery;

import io.ternmq.log.checkpoint.Checkpoints;
import io.ternmq.log.entry.EntryLayout;
import io.ternmq.log.entry.EntryView;
import io.ternmq.log.segment.FlushedPositionFile;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Recreates the files of a log from backup data that was read through a {@code LogPin}. Entries after a given time are
 * left out. Opening the log rebuilds its indexes. Not thread-safe.
 */
public final class LogAssembler implements AutoCloseable {
    private static final String UNFINISHED = "unfinished";

    private final LogDirectory directory;
    private final LogDirectory segments;
    private final long untilMs;
    private final long requiredEnd;
    private @Nullable StorageFile file;
    /** The name that the open segment gets once it is fsynced; null for a checkpoint. */
    private @Nullable String segmentName;

    private long fileBytes;
    private long endPosition = -1;

    /**
     * @param directory the shard's directory, which must be empty
     * @param untilMs later entries are left out
     */
    public LogAssembler(LogDirectory directory, long untilMs) throws IOException {
        this(directory, untilMs, 0);
    }

    /** @param requiredEnd the entries that begin before this position are kept whatever their time */
    public LogAssembler(LogDirectory directory, long untilMs, long requiredEnd) throws IOException {
        this.requiredEnd = requiredEnd;
        this.directory = directory;
        this.segments = directory.child(Segment.DIRECTORY);
        this.untilMs = untilMs;
    }

    /** Begins the file of the checkpoint with this position. */
    public void beginCheckpoint(long position) throws IOException {
        begin(directory, Checkpoints.name(position));
    }

    /** Appends to the checkpoint's file. */
    public void appendCheckpoint(byte[] bytes) throws IOException {
        append(bytes, bytes.length);
    }

    /**
     * Appends entries, in the order of their positions and after the checkpoint.
     *
     * @return false if an entry is later than the time limit; the log is then complete
     */
    public boolean appendEntries(long logId, long position, byte[] bytes, boolean beginsSegment) throws IOException {
        int length = untilMs == Long.MAX_VALUE
                ? bytes.length
                : takeWhile(
                        logId, position, bytes, entry -> entry.timeMs() <= untilMs || entry.position() < requiredEnd);
        if (length > 0) {
            if (beginsSegment || position != endPosition) {
                begin(segments, UNFINISHED);
                segmentName = Segment.name(position);
            }
            append(bytes, length);
            endPosition = position + length;
        }
        return length == bytes.length;
    }

    /**
     * Shows the valid entries among bytes of a log to a visitor, until it returns false.
     *
     * @return the number of bytes before that entry, or of all
     */
    public static int takeWhile(long logId, long position, byte[] bytes, Predicate<EntryView> visitor) {
        var entry = new EntryView();
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        int at = 0;
        while (at + EntryLayout.HEADER_BYTES <= bytes.length) {
            entry.wrap(buffer, at);
            boolean isValid = entry.headerProblem(position + at, logId) == null
                    && entry.totalBytes() <= bytes.length - at
                    && entry.problem() == null;
            if (isValid && !visitor.test(entry)) {
                return at;
            }
            at += isValid ? entry.totalBytes() : 1;
        }
        return bytes.length;
    }

    private void begin(LogDirectory parent, String name) throws IOException {
        endFile();
        file = parent.open(name, OpenMode.CREATE);
        fileBytes = 0;
    }

    private void append(byte[] bytes, int length) throws IOException {
        Objects.requireNonNull(file).write(ByteBuffer.wrap(bytes, 0, length), fileBytes);
        fileBytes += length;
    }

    private void endFile() throws IOException {
        if (file != null) {
            file.fsync();
            close();
        }
        if (segmentName != null) {
            segments.rename(UNFINISHED, segmentName);
            segmentName = null;
        }
    }

    /**
     * Fsyncs the log and records its end as the flushed position. Recovery then reports an invalid entry as corruption,
     * instead of truncating the log as it would for a torn tail.
     */
    public void finish(long logId) throws IOException {
        endFile();
        segments.fsync();
        try (FlushedPositionFile durable = FlushedPositionFile.open(directory)) {
            durable.record(logId, Math.max(0, endPosition));
        }
        directory.fsync();
    }

    @Override
    public void close() throws IOException {
        StorageFile open = file;
        file = null;
        if (open != null) {
            open.close();
        }
    }
}
