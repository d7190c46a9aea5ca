package io.ternmq.log.segment;

import io.ternmq.log.append.EntryBuilder;
import io.ternmq.log.fault.NotInMemoryException;
import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The segments of a log, oldest first. The writer thread appends and rolls, any thread may look up and acquire a
 * segment, and the maintenance thread deletes retired ones.
 */
public final class SegmentFiles implements AutoCloseable {
    private final LogDirectory directory;
    private final int segmentBytes;
    private final SpareSegment spare;
    private final LogCache cache = new LogCache();
    private final List<Segment> retired = new ArrayList<>();

    /** Copy-on-write. */
    private volatile Segment[] segments = new Segment[0];
    /** End of the written data, whether or not it is fsynced. */
    private volatile long writtenPosition;

    private volatile boolean directoryChanged;

    public SegmentFiles(LogDirectory directory, int segmentBytes) {
        this.directory = directory;
        this.segmentBytes = segmentBytes;
        this.spare = new SpareSegment(directory);
    }

    /** Adopts the recovered segments (at least one); the last becomes the active segment. */
    public void resume(List<Segment> found) {
        segments = found.toArray(new Segment[0]);
        writtenPosition = active().end();
    }

    public LogDirectory directory() {
        return directory;
    }

    public int segmentBytes() {
        return segmentBytes;
    }

    public SpareSegment spare() {
        return spare;
    }

    public LogCache cache() {
        return cache;
    }

    /**
     * Reads from an acquired segment, like {@link StorageFile#read}.
     *
     * @param isForEventLoop whether to read only from the {@link #cache}; otherwise, only from the file
     * @throws NotInMemoryException if the cache lacks the range
     */
    public int read(Segment segment, ByteBuffer dst, long position, boolean isForEventLoop) throws IOException {
        if (!isForEventLoop) {
            return segment.file().read(dst, position - segment.begin());
        }
        int bytes = dst.remaining();
        if (!cache.read(dst, position)) {
            throw new NotInMemoryException(position);
        }
        return bytes;
    }

    public Segment[] all() {
        return segments;
    }

    public Segment active() {
        Segment[] current = segments;
        return current[current.length - 1];
    }

    public long startPosition() {
        return segments[0].begin();
    }

    public long writtenPosition() {
        return writtenPosition;
    }

    /**
     * Writes all closed entries, rolling to a new segment at an entry boundary when one is full. After an exception,
     * the next call resumes with the unwritten entries. Writer thread only.
     */
    public void append(EntryBuilder entries) throws IOException {
        int bytes = entries.closedBytes();
        int begin = (int) (writtenPosition - entries.beginPosition());
        int end = begin;
        while (end < bytes) {
            int entryEnd = end + entries.totalBytes(end);
            long usedBytes = active().end() - active().begin() + end - begin;
            if (usedBytes > 0 && entries.beginsSegment(end, usedBytes + entryEnd - end > segmentBytes)) {
                appendRun(entries, begin, end);
                roll();
                begin = end;
            }
            end = entryEnd;
        }
        appendRun(entries, begin, end);
    }

    private void appendRun(EntryBuilder entries, int begin, int end) throws IOException {
        if (end > begin) {
            Segment active = active();
            ByteBuffer run = entries.range(begin, end);
            int index = run.position();
            active.append(run);
            cache.onWritten(active.end() - (end - begin), run, index, end - begin);
            writtenPosition = active.end();
        }
    }

    private void roll() throws IOException {
        Segment full = active();
        full.seal();
        long begin = full.end();
        long filledBytes = spare.renameTo(Segment.name(begin));
        StorageFile file = directory.open(Segment.name(begin), filledBytes > 0 ? OpenMode.WRITE : OpenMode.CREATE);
        Segment[] grown = Arrays.copyOf(segments, segments.length + 1);
        grown[segments.length] = new Segment(begin, file, begin, begin + filledBytes);
        directoryChanged = true;
        segments = grown;
    }

    /**
     * Fsyncs the directory if it changed, then every file with data after {@code flushedPosition}. Callers must
     * serialise calls.
     */
    void fsync(long flushedPosition) throws IOException {
        if (directoryChanged) {
            directoryChanged = false;
            directory.fsync();
        }
        for (Segment segment : segments) {
            if (segment.end() > flushedPosition) {
                segment.file().fsync();
            }
        }
    }

    /** Acquires and returns the segment that contains the position, or returns null if it is outside the log. */
    public @Nullable Segment acquire(long position) {
        Segment segment = find(position);
        return segment != null && segment.acquire() ? segment : null;
    }

    /** Returns the start of the first segment after the position, or the position itself if there is none. */
    public long nextBegin(long position) {
        for (Segment segment : segments) {
            if (segment.begin() > position) {
                return segment.begin();
            }
        }
        return position;
    }

    private @Nullable Segment find(long position) {
        Segment[] current = segments;
        int low = 0;
        int high = current.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (current[middle].begin() <= position) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high >= 0 && position < current[high].end() ? current[high] : null;
    }

    /**
     * Overwrites the ranges that were unreadable during recovery and fsyncs them, so that their data cannot reappear
     * later. Writer thread only.
     */
    public void overwrite(List<UnreadablePages.Range> unread) throws IOException {
        for (UnreadablePages.Range range : unread) {
            long at = range.begin();
            while (at < range.end()) {
                Segment segment = find(at);
                if (segment == null) {
                    throw new IOException("no segment has position " + at + " (expected: what was replayed)");
                }
                at = segment.overwrite(at, range.end());
            }
        }
    }

    /** Returns the positions before the end of the log that no file has. */
    public PositionRanges missing() {
        var bounds = new LongArrayList();
        long position = 0;
        for (Segment segment : segments) {
            if (segment.begin() > position) {
                if (!bounds.isEmpty() && bounds.getLong(bounds.size() - 1) == position) { // after an empty file
                    bounds.popLong();
                } else {
                    bounds.addLong(position);
                }
                bounds.addLong(segment.begin());
            }
            position = segment.end();
        }
        return PositionRanges.ofBounds(bounds.toLongArray());
    }

    /** Returns the segments that lie wholly within the ranges, oldest first, except the active one. */
    public List<Segment> coveredBy(PositionRanges ranges) {
        Segment[] current = segments;
        List<Segment> covered = new ArrayList<>();
        for (int i = 0; i < current.length - 1 && current[i].begin() < ranges.end(); i++) {
            if (ranges.covers(current[i].begin(), current[i].end())) {
                covered.add(current[i]);
            }
        }
        return covered;
    }

    /** Removes segments from the log. Their files are deleted once they have no readers. Writer thread only. */
    public void retire(List<Segment> due) {
        if (due.isEmpty()) {
            return;
        }
        Set<Segment> removed = Set.copyOf(due);
        segments =
                Arrays.stream(segments).filter(each -> !removed.contains(each)).toArray(Segment[]::new);
        synchronized (retired) {
            due.forEach(Segment::release);
            retired.addAll(due);
        }
    }

    public boolean hasRetired() {
        synchronized (retired) {
            return !retired.isEmpty();
        }
    }

    /** Returns the first retired segment that has no readers, or null. Maintenance thread only. */
    public @Nullable Segment firstRetired() {
        synchronized (retired) {
            return retired.stream().filter(Segment::isUnreferenced).findFirst().orElse(null);
        }
    }

    /** Removes a segment returned by {@link #firstRetired} after its file was deleted. Maintenance thread only. */
    public void deleted(Segment segment) {
        synchronized (retired) {
            retired.remove(segment);
        }
    }

    @Override
    public void close() throws IOException {
        for (Segment segment : segments) {
            segment.close();
        }
        synchronized (retired) {
            for (Segment segment : retired) {
                segment.close();
            }
        }
        spare.discard();
    }
}
