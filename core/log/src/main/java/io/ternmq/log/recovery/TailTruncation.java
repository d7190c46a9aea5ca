package io.ternmq.log.recovery;

import io.ternmq.log.segment.EntryScan;
import io.ternmq.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Truncates the files to the recovered end of the log and zeroes the rest. Bytes not known to be durable are rewritten
 * before the fsync, because a page whose write-back failed may look clean in the page cache.
 */
final class TailTruncation {
    private static final int STEP_BYTES = 1024 * 1024;

    private final FoundSegments segments;
    private final EntryScan scan;

    TailTruncation(FoundSegments segments, EntryScan scan) {
        this.segments = segments;
        this.scan = scan;
    }

    /**
     * Discards everything after the end.
     *
     * @return the number of bytes discarded, up to the last non-zero one
     */
    long truncate(long end) throws IOException {
        long tornBytes = 0;
        while (segments.last().begin() > end) {
            Segment last = segments.last();
            scan.select(last);
            tornBytes += scan.lastNonZeroEnd(last.begin()) - last.begin();
            // switch the scan to another segment, because the last one is about to be closed
            scan.select(segments.all().get(0));
            segments.deleteLast();
        }
        Segment last = segments.last();
        scan.select(last);
        long tornEnd = scan.lastNonZeroEnd(Math.max(end, last.begin()));
        tornBytes += Math.max(0, tornEnd - end);
        zero(last, end, tornEnd);
        segments.endAt(end);
        return tornBytes;
    }

    private static void zero(Segment segment, long from, long to) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect((int) Math.min(STEP_BYTES, Math.max(0, to - from)));
        for (long at = from; at < to; at += zeros.capacity()) {
            int bytes = (int) Math.min(zeros.capacity(), to - at);
            segment.file().write(zeros.clear().limit(bytes), at - segment.begin());
        }
    }

    /**
     * Handles the loss of fsynced bytes before {@code end}. Starts a new segment at {@code end} and leaves the
     * surviving data untouched.
     */
    void continueAfterLoss(long end) throws IOException {
        while (!segments.isEmpty() && segments.last().begin() >= end) {
            segments.deleteLast();
        }
        if (!segments.isEmpty()) {
            Segment last = segments.last();
            segments.endAt(Math.min(last.end(), end));
            last.file().truncate(end - last.begin());
        }
        segments.addEmpty(end);
    }

    /** Rewrites the readable bytes after the known durable position, then fsyncs the files and the directory. */
    void fsync(long durablePosition) throws IOException {
        for (Segment segment : segments.all()) {
            scan.select(segment);
            rewrite(segment, Math.max(durablePosition, segment.begin()));
            if (segment.end() >= durablePosition) {
                segment.file().fsync();
            }
        }
        segments.fsyncDirectory();
    }

    private void rewrite(Segment segment, long from) throws IOException {
        long end = segment.end();
        long at = from;
        while (at < end) {
            int bytes = (int) Math.min(STEP_BYTES, end - at);
            ByteBuffer read = scan.bytes(at, bytes);
            long goodEnd = scan.unread().nextBegin(at, at + bytes);
            segment.file().write(read.limit(read.position() + (int) (goodEnd - at)), at - segment.begin());
            at = scan.unread().nextEnd(goodEnd, end);
        }
    }
}
