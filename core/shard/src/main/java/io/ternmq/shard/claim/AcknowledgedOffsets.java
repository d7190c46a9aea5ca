package io.ternmq.shard.claim;

import java.util.Arrays;
import java.util.List;

/**
 * The offsets that a group had acknowledged in a queue when it stopped consuming that queue by lease (POP). Immutable.
 */
public final class AcknowledgedOffsets {
    private final long end;
    private final long[] open;

    /**
     * @param end all earlier offsets are acknowledged, except those in {@code open}
     * @param open the unacknowledged offsets before {@code end}, ascending; must not be modified afterwards
     */
    public AcknowledgedOffsets(long end, long[] open) {
        this.end = end;
        this.open = open;
    }

    /** Returns the first unacknowledged offset at or after the given one. */
    public long next(long offset) {
        if (offset >= end) {
            return offset;
        }
        int found = Arrays.binarySearch(open, offset);
        int index = found >= 0 ? found : -found - 1;
        return index < open.length ? open[index] : end;
    }

    /** Returns the unacknowledged offsets before {@link #end}, ascending. */
    public List<Long> open() {
        return Arrays.stream(open).boxed().toList();
    }

    public boolean contains(long offset) {
        return next(offset) != offset;
    }

    /** Returns the offset before which everything is acknowledged. */
    public long floor() {
        return open.length == 0 ? end : open[0];
    }

    /** Returns the end of the acknowledged range: no offset at or after it is acknowledged. */
    public long end() {
        return end;
    }
}
