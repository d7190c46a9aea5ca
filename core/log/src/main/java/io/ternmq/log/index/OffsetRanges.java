package io.ternmq.log.index;

import java.util.Arrays;

/**
 * An immutable set of offsets, as ascending ranges. An extended set shares its array with the original, so each instance
 * may be extended only once.
 */
public final class OffsetRanges {
    public static final OffsetRanges EMPTY = new OffsetRanges(new long[0], 0, 0);

    /** The heap size of a range, with the array's spare capacity. */
    public static final int RANGE_BYTES = 3 * Long.BYTES;

    /** The first and the end offset of each range. The last end may belong to an extended set. */
    private final long[] bounds;

    private final int count;
    private final long lastEnd;

    private OffsetRanges(long[] bounds, int count, long lastEnd) {
        this.bounds = bounds;
        this.count = count;
        this.lastEnd = lastEnd;
    }

    /** Returns the number of ranges. */
    public int count() {
        return count;
    }

    public long first(int range) {
        return bounds[2 * range];
    }

    public long end(int range) {
        return range == count - 1 ? lastEnd : bounds[2 * range + 1];
    }

    /** Adds a range that begins at or after the beginning of the last one. */
    public OffsetRanges with(long first, long end) {
        if (count > 0 && first <= lastEnd) {
            return new OffsetRanges(bounds, count, Math.max(end, lastEnd));
        }
        long[] target = 2 * count < bounds.length ? bounds : Arrays.copyOf(bounds, 3 * count + 1);
        if (count > 0) {
            target[2 * count - 1] = lastEnd;
        }
        target[2 * count] = first;
        return new OffsetRanges(target, count + 1, end);
    }

    public OffsetRanges union(OffsetRanges other) {
        boolean isAppend = other.count == 0 || other.first(0) >= lastEnd;
        OffsetRanges union = isAppend ? this : EMPTY;
        for (int mine = isAppend ? count : 0, theirs = 0; mine < count || theirs < other.count; ) {
            if (theirs == other.count || (mine < count && first(mine) < other.first(theirs))) {
                union = union.with(first(mine), end(mine));
                mine++;
            } else {
                union = union.with(other.first(theirs), other.end(theirs));
                theirs++;
            }
        }
        return union;
    }

    /** Returns the offsets at or after the given one. */
    public OffsetRanges from(long offset) {
        OffsetRanges rest = EMPTY;
        for (int range = indexOf(offset); range < count; range++) {
            rest = rest.with(Math.max(offset, first(range)), end(range));
        }
        return rest;
    }

    boolean contains(long offset) {
        return ceiling(offset) == offset;
    }

    /** Returns the lowest member at or after the offset, or {@link Long#MAX_VALUE}. */
    long ceiling(long offset) {
        int range = indexOf(offset);
        return range == count ? Long.MAX_VALUE : Math.max(offset, first(range));
    }

    /** Returns the lowest offset at or after the given one that is no member. */
    long skip(long offset) {
        int range = indexOf(offset);
        return range < count && first(range) <= offset ? end(range) : offset;
    }

    /** Returns the first range that ends after the offset, or {@link #count}. */
    int indexOf(long offset) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (end(middle) > offset) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
