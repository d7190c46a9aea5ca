package io.ternmq.log;

import io.ternmq.log.checkpoint.CheckpointSummary;
import io.ternmq.log.checkpoint.Checkpoints;
import io.ternmq.log.entry.ChainLink;
import io.ternmq.log.entry.EntryView;
import io.ternmq.log.fault.SegmentFreedException;
import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.segment.EntryScan;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.segment.SegmentFiles;
import io.ternmq.log.segment.UnreadablePages;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the committed log and its checkpoints, for a backup. The file of a freed segment stays until it is read
 * or the pin is closed, unless sends need its space. Reading it then throws {@link SegmentFreedException}. Thread-safe;
 * blocks on the disk.
 */
public final class LogPin implements AutoCloseable {
    /** The checksum value for a position without a valid entry. */
    public static final long NO_ENTRY = -1;

    private final CommitLog log;
    private final EntryScan scan;
    private final SegmentFiles files;
    private final OpenPins openPins;
    private final List<Extent> extents = new ArrayList<>();
    private final List<Base> bases = new ArrayList<>();
    private final Map<Long, StorageFile> checkpointFiles = new HashMap<>();
    private volatile PositionRanges unread = PositionRanges.of(0, Long.MAX_VALUE);
    private long readBegin = -1;
    private long endPosition;
    private PositionRanges deleted = PositionRanges.EMPTY;
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private boolean isClosed;

    /** The range of log positions that a segment covers. */
    public record Extent(long begin, long end) {}

    /**
     * A starting point for replaying the log: a checkpoint, or the empty state if the position is 0.
     *
     * @param position the log must extend at least to this position
     * @param deleted the ranges that a replay does not need
     * @param timeMs an upper bound on the timestamps of the entries before {@code position}
     * @param bytes the size of the checkpoint file
     */
    public record Base(long position, PositionRanges deleted, long timeMs, long bytes) {
        /** Returns the first log position that a replay needs. */
        public long startPosition() {
            return deleted.skip(0);
        }
    }

    /**
     * Whole entries, or a corrupt range.
     *
     * @param lastPosition the position of the last valid entry; {@link #NO_ENTRY} if there is none
     * @param lastChecksum that entry's chained checksum, which covers the whole log before it
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Run(byte[] bytes, boolean isCorrupt, long lastPosition, long lastChecksum) {}

    private interface Read<T> {
        T run() throws IOException;
    }

    private LogPin(CommitLog log, SegmentFiles files, OpenPins openPins) {
        this.files = files;
        this.openPins = openPins;
        this.log = log;
        this.scan = new EntryScan(log.logId(), new UnreadablePages(UnreadablePages.COUNT_MAX));
    }

    static LogPin of(
            CommitLog log,
            SegmentFiles files,
            OpenPins openPins,
            Checkpoints checkpoints,
            LogDirectory directory,
            Supplier<PositionRanges> released)
            throws IOException {
        LogPin pin = new LogPin(log, files, openPins);
        openPins.add(pin);
        try {
            return pin.whileOpen(() -> {
                // In this order, the log end is not before any checkpoint, and the segments reach the log end. It is
                // also not before the record that has freed a missing segment, unless more was released meanwhile.
                List<CheckpointSummary> retained;
                do {
                    pin.deleted = released.get();
                    retained = new ArrayList<>(checkpoints.retained());
                    pin.listSegments(log.committedPosition());
                } while (!pin.deleted.equals(released.get()));
                pin.unread = PositionRanges.of(0, pin.endPosition);
                pin.addBases(retained, checkpoints, directory);
                return pin;
            });
        } catch (IOException | RuntimeException e) {
            pin.close();
            throw e;
        }
    }

    /** Like {@link #of}, without {@link #bases}, so that no checkpoint is read. */
    static LogPin ofEntries(CommitLog log, SegmentFiles files, OpenPins openPins) {
        LogPin pin = new LogPin(log, files, openPins);
        openPins.add(pin);
        pin.listSegments(log.committedPosition());
        return pin;
    }

    private void listSegments(long end) {
        extents.clear();
        endPosition = end;
        for (Segment segment : files.all()) {
            if (segment.begin() < end) {
                extents.add(new Extent(segment.begin(), Math.min(end, segment.end())));
            }
        }
    }

    private void addBases(List<CheckpointSummary> retained, Checkpoints checkpoints, LogDirectory directory)
            throws IOException {
        PositionRanges gone = gone();
        if (gone.count() == 0 && (!extents.isEmpty() || endPosition == 0)) {
            bases.add(new Base(
                    0, PositionRanges.EMPTY, readEntry(0) ? scan.entry().timeMs() : 0, 0));
        } else if (!extents.isEmpty()) {
            CheckpointSummary archived = checkpoints.oldestArchived(log.logId(), gone);
            if (archived != null && retained.stream().allMatch(other -> other.position() > archived.position())) {
                retained.add(archived);
            }
        }
        for (int i = retained.size() - 1; i >= 0; i--) {
            CheckpointSummary summary = retained.get(i);
            try {
                if (summary.position() > 0
                        && summary.position() <= endPosition
                        && checkpoints.read(summary.name(), (owner, number, stamp, in) -> {}) != null) {
                    checkpointFiles.put(summary.position(), directory.open(summary.name(), OpenMode.READ));
                    bases.add(new Base(summary.position(), summary.deleted(), timeMs(summary), summary.bytes()));
                }
            } catch (NoSuchFileException replaced) {
                // a newer checkpoint has just replaced this one; the other retained checkpoint is enough
            }
        }
        if (bases.isEmpty()) {
            throw new IOException(
                    "log: no valid checkpoint, though the log does not begin at 0; try again after the next checkpoint");
        }
    }

    /** Returns the deleted ranges that have no pinned file. */
    private PositionRanges gone() {
        PositionRanges gone =
                deleted.with(0, extents.isEmpty() ? 0 : extents.get(0).begin());
        for (Extent extent : extents) {
            if (gone.ceiling(extent.begin()) < extent.end()) {
                gone = gone.without(PositionRanges.of(extent.begin(), extent.end()));
            }
        }
        return gone;
    }

    private long timeMs(CheckpointSummary checkpoint) throws IOException {
        ChainLink next = checkpoint.replay();
        while (next.position() < checkpoint.position()) {
            if (!readEntry(next.position())) {
                return Long.MAX_VALUE;
            }
            next = scan.entry().next();
        }
        return next.timeMs();
    }

    public long logId() {
        return log.logId();
    }

    /** Returns the ranges that the pinned log's records have deleted. Some may still have their files. */
    public PositionRanges deleted() {
        return deleted;
    }

    /** Returns the segments, oldest first. A gap that is not {@link #deleted} means that a file is missing. */
    public List<Extent> extents() {
        return List.copyOf(extents);
    }

    /** Returns the starting points for a replay, oldest first. There is at least one. */
    public List<Base> bases() {
        return List.copyOf(bases);
    }

    /** Returns the checksum of the entry at the position, or {@link #NO_ENTRY}. */
    public long checksumAt(long position) throws IOException {
        return whileOpen(
                () -> readEntry(position) ? Integer.toUnsignedLong(scan.entry().checksum()) : NO_ENTRY);
    }

    /**
     * Reads and verifies entries of one segment. A backup reads the segments that were {@link #deleted} when it began in
     * ascending order, and so the others. This call therefore releases the earlier segments of the same kind.
     *
     * @param bytesMax the size limit; an entry that is larger than this is returned alone
     */
    public Run read(long position, int bytesMax) throws IOException {
        return whileOpen(() -> {
            Extent extent = extentAt(position);
            if (extent == null) {
                throw new IllegalArgumentException("position: " + position + " (expected: one that is pinned)");
            }
            releaseBefore(extent);
            scan.unread().clear();
            return withSegment(
                    position,
                    () -> scan.read(position)
                            ? readEntries(position, extent.end(), bytesMax)
                            : readCorrupt(position, extent.end(), bytesMax));
        });
    }

    private void releaseBefore(Extent extent) {
        if (extent.begin() != readBegin && extent.begin() > 0) {
            readBegin = extent.begin();
            PositionRanges before = PositionRanges.of(0, extent.begin());
            PositionRanges live = before.without(deleted);
            unread = unread.without(deleted.covers(extent.begin(), extent.end()) ? before.without(live) : live);
        }
    }

    /** Returns whether the backup may still read the segment. Does not wait for a read in progress. */
    boolean needs(Segment segment) {
        return unread.ceiling(segment.begin()) < segment.end();
    }

    private Run readEntries(long begin, long end, int bytesMax) throws IOException {
        int capacity = Math.max(bytesMax, scan.entry().totalBytes());
        chunk = chunk.capacity() < capacity ? ByteBuffer.allocate(capacity) : chunk.clear();
        boolean isCorrupt = false;
        long position = begin;
        long lastPosition;
        int lastChecksum;
        do {
            EntryView entry = scan.entry();
            entry.beginRows();
            while (entry.nextRow()) {
                isCorrupt |= !entry.isRecordValid();
            }
            lastPosition = position;
            lastChecksum = entry.checksum();
            entry.buffer().getBytes(entry.index(), chunk.array(), (int) (position - begin), entry.totalBytes());
            position += entry.totalBytes();
        } while (position < end
                && scan.read(position)
                && position + scan.entry().totalBytes() - begin <= bytesMax);
        return new Run(
                takeChunk((int) (position - begin)), isCorrupt, lastPosition, Integer.toUnsignedLong(lastChecksum));
    }

    /** A continuous backup reads exactly up to an entry's end, and so fills the chunk, which then needs no copy. */
    private byte[] takeChunk(int length) {
        byte[] bytes = chunk.array();
        if (length < bytes.length) {
            return Arrays.copyOf(bytes, length);
        }
        chunk = ByteBuffer.allocate(0);
        return bytes;
    }

    private Run readCorrupt(long begin, long end, int bytesMax) throws IOException {
        long next = scan.resync(begin + 1);
        long until = next == EntryScan.NOT_FOUND ? end : Math.min(end, next);
        byte[] bytes = new byte[(int) Math.min(bytesMax, until - begin)];
        scan.bytes(begin, bytes.length).get(bytes);
        return new Run(bytes, true, NO_ENTRY, NO_ENTRY);
    }

    /**
     * Reads bytes from the checkpoint file that {@code position} identifies. Returns fewer than {@code bytesMax} at the
     * end of the file.
     */
    public byte[] readCheckpoint(long position, long offset, int bytesMax) throws IOException {
        return whileOpen(() -> {
            StorageFile file = checkpointFiles.get(position);
            if (file == null || offset < 0 || offset >= file.size()) {
                throw new IllegalArgumentException(
                        "checkpoint: " + position + ", offset " + offset + " (expected: within one that is pinned)");
            }
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(bytesMax, file.size() - offset));
            var _ = file.read(bytes, offset);
            return bytes.array();
        });
    }

    private boolean readEntry(long position) throws IOException {
        return extentAt(position) != null && withSegment(position, () -> scan.read(position));
    }

    private <T> T withSegment(long position, Read<T> read) throws IOException {
        Segment segment = files.acquire(position);
        if (segment == null) {
            throw new SegmentFreedException(position);
        }
        try {
            scan.select(segment);
            return read.run();
        } finally {
            segment.release();
        }
    }

    private @Nullable Extent extentAt(long position) {
        for (Extent extent : extents) {
            if (position >= extent.begin() && position < extent.end()) {
                return extent;
            }
        }
        return null;
    }

    /** Keeps the log open during the read. The error from reading a closed file would be mistaken for a disk error. */
    private synchronized <T> T whileOpen(Read<T> read) throws IOException {
        List<T> result = new ArrayList<>();
        try {
            boolean isOpen = !isClosed
                    && log.readIfOpen(open -> {
                        try {
                            result.add(read.run());
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    });
            if (!isOpen) {
                throw new IOException("the log is closed");
            }
        } catch (UncheckedIOException e) {
            throw e.getCause() instanceof SegmentFreedException freed ? freed : new IOException(e.getMessage(), e);
        }
        return result.get(0);
    }

    @Override
    public synchronized void close() throws IOException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        openPins.remove(this);
        scan.close();
        for (StorageFile file : checkpointFiles.values()) {
            file.close();
        }
    }
}
