package io.ternmq.log.index;

/** The messages of an open transaction in one queue. The shard thread adds them, and any thread may read. */
public final class OpenRecords {
    private final long position;
    private volatile OffsetRanges offsets;

    /**
     * @param position at or just before the first message
     * @param offsets not empty
     */
    public OpenRecords(long position, OffsetRanges offsets) {
        this.position = position;
        this.offsets = offsets;
    }

    public long position() {
        return position;
    }

    public long firstOffset() {
        return offsets.first(0);
    }

    public OffsetRanges offsets() {
        return offsets;
    }

    public void add(long firstOffset, int count) {
        offsets = offsets().with(firstOffset, firstOffset + count);
    }
}
