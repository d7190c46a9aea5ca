package io.ternmq.log.recovery;

import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.segment.EntryScan;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The segment files found in the directory, oldest first, before recovery has determined where the log ends. */
final class FoundSegments implements AutoCloseable {
    /** Corruption reason for a gap between two segments. */
    static final String MISSING = "a segment file is missing or truncated";

    private final LogDirectory directory;
    private final List<Segment> segments = new ArrayList<>();

    private FoundSegments(LogDirectory directory) {
        this.directory = directory;
    }

    static FoundSegments open(LogDirectory directory, OpenMode mode) throws IOException {
        FoundSegments found = new FoundSegments(directory);
        try {
            found.openAll(mode);
        } catch (IOException | RuntimeException e) {
            found.close();
            throw e;
        }
        return found;
    }

    private void openAll(OpenMode mode) throws IOException {
        List<String> names = directory.list().stream().filter(Segment::isName).toList();
        for (int i = 0; i < names.size(); i++) {
            long begin = Segment.begin(names.get(i));
            long limit = i + 1 < names.size() ? Segment.begin(names.get(i + 1)) : Long.MAX_VALUE;
            StorageFile file = directory.open(names.get(i), mode);
            long end = Math.min(begin + file.size(), limit);
            segments.add(new Segment(begin, file, end, end));
        }
    }

    boolean isEmpty() {
        return segments.isEmpty();
    }

    List<Segment> all() {
        return segments;
    }

    Segment last() {
        return segments.get(segments.size() - 1);
    }

    long begin() {
        return segments.get(0).begin();
    }

    /** Returns the position after the last byte of the last file, or 0 if there are no files. */
    long endPosition() {
        return segments.isEmpty() ? 0 : last().end();
    }

    boolean hasGaps() {
        return IntStream.range(1, segments.size())
                .anyMatch(i -> segments.get(i).begin() > segments.get(i - 1).end());
    }

    /** Cuts off the preallocated zeros that a crash has left at the end of a file whose successor was freed. */
    void endBefore(PositionRanges deleted) {
        for (int i = 0; i < segments.size() - 1; i++) {
            Segment segment = segments.get(i);
            long end = PositionRanges.of(segment.begin(), segment.end())
                    .without(deleted)
                    .end();
            if (end > segment.begin() && end < segment.end()) {
                segments.set(i, new Segment(segment.begin(), segment.file(), end, end));
            }
        }
    }

    /** Returns the segment that contains the position, or null. */
    @Nullable
    Segment at(long position) {
        for (int i = segments.size() - 1; i >= 0; i--) {
            Segment segment = segments.get(i);
            if (segment.begin() <= position) {
                return position < segment.end() ? segment : null;
            }
        }
        return null;
    }

    /** Returns the position of the first valid entry at or after {@code from}, or {@link EntryScan#NOT_FOUND}. */
    long resync(EntryScan scan, long from) throws IOException {
        for (Segment segment : segments) {
            if (segment.end() > from) {
                scan.select(segment);
                long position = scan.resync(Math.max(from, segment.begin()));
                if (position != EntryScan.NOT_FOUND) {
                    return position;
                }
            }
        }
        return EntryScan.NOT_FOUND;
    }

    void addEmpty(long begin) throws IOException {
        StorageFile file = directory.open(Segment.name(begin), OpenMode.CREATE);
        segments.add(new Segment(begin, file, begin, begin));
    }

    /** Sets the end of the last segment's entries. The rest of the file must be zeros. */
    void endAt(long position) throws IOException {
        Segment last = last();
        long filledEnd = last.begin() + last.file().size();
        segments.set(segments.size() - 1, new Segment(last.begin(), last.file(), position, filledEnd));
    }

    void deleteLast() throws IOException {
        Segment last = segments.remove(segments.size() - 1);
        last.close();
        directory.delete(Segment.name(last.begin()));
    }

    void fsyncDirectory() throws IOException {
        directory.fsync();
    }

    @Override
    public void close() throws IOException {
        for (Segment segment : segments) {
            segment.close();
        }
    }
}
