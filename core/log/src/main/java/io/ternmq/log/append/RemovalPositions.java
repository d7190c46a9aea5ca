package io.ternmq.log.append;

import io.ternmq.log.index.PositionRanges;

/**
 * The parts of the log that may hold a {@link io.ternmq.log.index.Removal}, so that freeing a segment reads only those.
 * Each part begins with an entry. Writer thread only.
 */
public final class RemovalPositions {
    /** Closer entries share a part, which bounds the number of parts for each segment. */
    private static final int PARTS_PER_SEGMENT = 8;

    private final long gapBytesMax;

    private PositionRanges earlier = PositionRanges.EMPTY;

    // The last part is kept apart, because it grows with every removal.
    private long begin;
    private long end;

    public RemovalPositions(int segmentBytes) {
        gapBytesMax = segmentBytes / PARTS_PER_SEGMENT;
    }

    /** @param entryPosition may repeat in a replay */
    public void add(long entryPosition) {
        if (begin == end || entryPosition - end > gapBytesMax) {
            earlier = ranges();
            begin = entryPosition;
        }
        end = Math.max(end, entryPosition + 1);
    }

    public PositionRanges ranges() {
        return earlier.with(begin, end);
    }

    public void set(PositionRanges ranges) {
        earlier = ranges;
        begin = 0;
        end = 0;
    }

    /** Forgets the positions that are deleted. */
    public void drop(PositionRanges deleted) {
        earlier = earlier.without(deleted);
        begin = Math.min(end, deleted.skip(begin));
    }
}
