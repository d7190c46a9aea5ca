package io.ternmq.shard.state;

import io.ternmq.shard.record.DelayCursorMoved;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;

/** For each delay level, the offset of the next message to deliver. Shard thread only. */
public final class DelayCursors {
    /** The highest level; levels start at 1. */
    public static final int LEVEL_MAX = 18;

    private final long[] offsets = new long[LEVEL_MAX + 1];

    /** Returns the offset of the next message to deliver in a level from 1 to {@link #LEVEL_MAX}. */
    public long next(int level) {
        return offsets[level];
    }

    void apply(DelayCursorMoved moved) {
        offsets[moved.level()] = moved.offset();
    }

    void write(RecordOutput out) {
        for (long offset : offsets) {
            out.longValue(offset);
        }
    }

    void restore(RecordInput in) {
        for (int level = 0; level < offsets.length; level++) {
            offsets[level] = in.longValue();
        }
    }
}
