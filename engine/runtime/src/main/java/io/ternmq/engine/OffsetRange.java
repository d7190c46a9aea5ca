package io.ternmq.engine;

/** The offsets of a partition, from {@code begin} (inclusive) to {@code end} (exclusive). */
public record OffsetRange(long begin, long end) {

    public long clamp(long offset) {
        return Math.max(begin, Math.min(end, offset));
    }
}
