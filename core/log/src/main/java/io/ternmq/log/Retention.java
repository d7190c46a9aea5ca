package io.ternmq.log;

import io.ternmq.log.checkpoint.Checkpoints;
import io.ternmq.log.index.LogBounds;
import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.segment.SegmentFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/**
 * Computes the log start position by age and size. Only whole segments are deleted, and only once two later checkpoints
 * have been verified. Writer thread only.
 */
final class Retention {
    private static final long UNREADABLE = Segment.TIME_UNKNOWN;

    private final SegmentFiles files;
    private final Checkpoints checkpoints;
    private final LogBounds bounds;
    private final EntryLocator entryLocator;
    private final ReadScratch scratch = new ReadScratch();
    private volatile LogSettings.RetentionPolicy retentionPolicy;

    Retention(
            SegmentFiles files,
            Checkpoints checkpoints,
            LogBounds bounds,
            LogSettings.RetentionPolicy retentionPolicy,
            EntryLocator entryLocator) {
        this.files = files;
        this.checkpoints = checkpoints;
        this.bounds = bounds;
        this.retentionPolicy = retentionPolicy;
        this.entryLocator = entryLocator;
    }

    /** Thread-safe. */
    LogSettings.RetentionPolicy policy() {
        return retentionPolicy;
    }

    /** Thread-safe. */
    void setPolicy(LogSettings.RetentionPolicy policy) {
        retentionPolicy = policy;
    }

    /**
     * Returns the position to which the log may be trimmed. It is the start of a segment and is not after
     * {@code needed}. If nothing can be deleted, it is the start of the first segment.
     */
    long position(LongUnaryOperator ageMs, long needed) {
        Segment[] segments = files.all();
        long begin = segments[0].begin();
        long limit = Math.min(needed, checkpoints.replayablePosition());
        long end = files.writtenPosition();
        for (int i = 1; i < segments.length && segments[i].begin() <= limit; i++) {
            long from = Math.max(begin, bounds.startPosition());
            boolean tooLarge = end - begin - bounds.deleted().bytesIn(from, end) > retentionPolicy.bytesMax();
            long firstMs = firstTimeMs(segments[i]);
            if (!tooLarge && firstMs == UNREADABLE) {
                continue; // this segment's timestamp is unreadable, so use the next segment's
            }
            if (!tooLarge && ageMs.applyAsLong(firstMs) <= retentionPolicy.ageMs()) {
                break;
            }
            begin = segments[i].begin();
        }
        return begin;
    }

    /**
     * Returns the timestamp of the newest segment whose first entry has expired, or {@link Long#MAX_VALUE}. A segment
     * before a freed range does not count, because that range may have had a newer one.
     */
    long newestExpiredBeginMs(LongPredicate isExpired) {
        Segment[] segments = files.all();
        long foundMs = Long.MAX_VALUE;
        int low = 0;
        int high = segments.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            long firstMs = firstTimeMs(segments[middle]);
            if (firstMs != UNREADABLE && isExpired.test(firstMs)) {
                boolean isBeforeGap =
                        bounds.deleted().end() > Math.max(bounds.startPosition(), segments[middle].begin());
                foundMs = isBeforeGap ? Long.MAX_VALUE : firstMs;
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return foundMs;
    }

    long sealedPosition(long from, int countMax, long limit, long sealedBeforeMs) {
        long position = from;
        int count = 0;
        for (Segment segment : files.all()) {
            if (segment.begin() > from) {
                if (count++ == countMax || segment.begin() > limit || firstTimeMs(segment) > sealedBeforeMs) {
                    break;
                }
                position = segment.begin();
            }
        }
        return position;
    }

    /** Returns the segments that are not deleted, oldest first. */
    List<SegmentExtent> extents() {
        Segment[] segments = files.all();
        PositionRanges deleted = bounds.deleted();
        List<SegmentExtent> extents = new ArrayList<>();
        for (int i = 0; i < segments.length; i++) {
            long begin = deleted.skip(segments[i].begin());
            if (i == segments.length - 1) {
                extents.add(new SegmentExtent(begin, segments[i].end(), Long.MAX_VALUE));
            } else if (begin < segments[i].end()) {
                extents.add(new SegmentExtent(begin, segments[i].end(), sealedMs(segments[i], segments[i + 1])));
            }
        }
        return extents;
    }

    /** Remembers the first bound that it finds, because the next segment may be freed. */
    private long sealedMs(Segment segment, Segment next) {
        if (segment.sealedMs() == Segment.TIME_UNKNOWN) {
            segment.sealedMs(firstTimeMs(next));
        }
        return segment.sealedMs();
    }

    /**
     * Returns the timestamp of the segment's first entry. No entry in a preceding segment has a higher timestamp. The
     * entry is verified first, since a corrupt timestamp could be anything.
     */
    private long firstTimeMs(Segment segment) {
        if (segment.firstTimeMs() != UNREADABLE || !segment.acquire()) {
            return segment.firstTimeMs();
        }
        try {
            if (entryLocator.load(segment, segment.begin(), segment.end(), scratch)) {
                segment.firstTimeMs(scratch.entry().timeMs());
            }
            return segment.firstTimeMs();
        } catch (IOException e) {
            return UNREADABLE; // retried on the next call
        } finally {
            segment.release();
            scratch.shrink();
        }
    }
}
