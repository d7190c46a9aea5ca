package io.ternmq.log;

/**
 * The positions of a segment that is not deleted.
 *
 * @param sealedMs a log time by which the segment was full; negative if it is unknown, and {@link Long#MAX_VALUE} for
 *     the active segment
 */
public record SegmentExtent(long begin, long end, long sealedMs) {
    public long bytes() {
        return end - begin;
    }

    public boolean isActive() {
        return sealedMs == Long.MAX_VALUE;
    }
}
