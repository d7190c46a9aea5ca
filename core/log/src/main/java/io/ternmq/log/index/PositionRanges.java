package io.ternmq.log.index;

import io.ternmq.log.storage.SliceInput;
import io.ternmq.log.storage.SliceOutput;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

/** An immutable set of log positions, as ascending ranges that do not touch. A range excludes its end. */
public final class PositionRanges {
    public static final PositionRanges EMPTY = new PositionRanges(new long[0]);

    /** The begin and the end of each range. */
    private final long[] bounds;

    private PositionRanges(long[] bounds) {
        this.bounds = bounds;
    }

    public static PositionRanges of(long begin, long end) {
        return begin < end ? new PositionRanges(new long[] {begin, end}) : EMPTY;
    }

    /**
     * @param bounds the result of {@link #toArray}
     * @throws IllegalArgumentException if they do not ascend in pairs
     */
    public static PositionRanges ofBounds(long[] bounds) {
        if (bounds.length % 2 != 0 || IntStream.range(1, bounds.length).anyMatch(i -> bounds[i] <= bounds[i - 1])) {
            throw new IllegalArgumentException(
                    "ranges: " + Arrays.toString(bounds) + " (expected: ascending pairs of positions)");
        }
        return new PositionRanges(bounds.clone());
    }

    public long[] toArray() {
        return bounds.clone();
    }

    /** Returns the number of ranges. */
    public int count() {
        return bounds.length / 2;
    }

    public long begin(int range) {
        return bounds[2 * range];
    }

    public long end(int range) {
        return bounds[2 * range + 1];
    }

    /** Returns the end of the last range, or 0. */
    public long end() {
        return bounds.length == 0 ? 0 : bounds[bounds.length - 1];
    }

    public boolean contains(long position) {
        return position < end() && boundsUpTo(position) % 2 == 1;
    }

    public boolean covers(long begin, long end) {
        return skip(begin) >= end;
    }

    public boolean covers(PositionRanges other) {
        return IntStream.range(0, other.count()).allMatch(range -> covers(other.begin(range), other.end(range)));
    }

    /** Returns the lowest position at or after the given one that is no member. */
    public long skip(long position) {
        int count = boundsUpTo(position);
        return count % 2 == 1 ? bounds[count] : position;
    }

    /** Returns the lowest member at or after the position, or {@link Long#MAX_VALUE}. */
    public long ceiling(long position) {
        int count = boundsUpTo(position);
        return count % 2 == 1 ? position : count == bounds.length ? Long.MAX_VALUE : bounds[count];
    }

    /** Returns the number of members. */
    public long bytes() {
        return bytesIn(0, Long.MAX_VALUE);
    }

    public long bytesIn(long begin, long end) {
        long bytes = 0;
        for (int range = boundsUpTo(begin) / 2; range < count() && begin(range) < end; range++) {
            bytes += Math.min(end, end(range)) - Math.max(begin, begin(range));
        }
        return bytes;
    }

    public PositionRanges with(long begin, long end) {
        return covers(begin, end) ? this : combine(of(begin, end), true);
    }

    public PositionRanges with(PositionRanges other) {
        return combine(other, true);
    }

    public PositionRanges without(PositionRanges other) {
        return combine(other, false);
    }

    /** Returns the members within a range. */
    public PositionRanges within(long begin, long end) {
        return without(of(0, begin).with(end, Long.MAX_VALUE));
    }

    private PositionRanges combine(PositionRanges other, boolean adds) {
        var result = new LongArrayList();
        for (int mine = 0, theirs = 0; mine < bounds.length || theirs < other.bounds.length; ) {
            long position = Math.min(boundAt(mine), other.boundAt(theirs));
            mine += mine < bounds.length && bounds[mine] == position ? 1 : 0;
            theirs += theirs < other.bounds.length && other.bounds[theirs] == position ? 1 : 0;
            boolean isMember = theirs % 2 == 1 ? adds : mine % 2 == 1;
            if (isMember != (result.size() % 2 == 1)) {
                result.addLong(position);
            }
        }
        return new PositionRanges(result.toLongArray());
    }

    private long boundAt(int i) {
        return i < bounds.length ? bounds[i] : Long.MAX_VALUE;
    }

    /** Counts the bounds at or before a position. The count is odd for a member. */
    private int boundsUpTo(long position) {
        int found = Arrays.binarySearch(bounds, position);
        return found >= 0 ? found + 1 : -found - 1;
    }

    public void write(SliceOutput out) {
        out.writeInt(bounds.length);
        for (long bound : bounds) {
            out.writeLong(bound);
        }
    }

    public static PositionRanges read(SliceInput in) {
        long[] bounds = new long[in.readInt()];
        Arrays.setAll(bounds, i -> in.readLong());
        return ofBounds(bounds);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PositionRanges ranges && Arrays.equals(bounds, ranges.bounds);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bounds);
    }

    @Override
    public String toString() {
        return IntStream.range(0, count())
                .mapToObj(range -> begin(range) + ".." + end(range))
                .collect(Collectors.joining(", ", "[", "]"));
    }
}
