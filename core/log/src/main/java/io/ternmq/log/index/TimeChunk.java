package io.ternmq.log.index;

import io.ternmq.log.storage.SliceInput;
import io.ternmq.log.storage.SliceOutput;

/**
 * A range of a queue's offsets, with an upper bound of their messages' producer timestamps.
 *
 * @param end exclusive
 * @param maxMs {@link #UNKNOWN} if there is no bound
 * @param bytes an estimate of what a search must read
 */
public record TimeChunk(long begin, long end, long maxMs, long bytes) {
    public static final long UNKNOWN = Long.MAX_VALUE;

    static TimeChunk read(SliceInput in) {
        return new TimeChunk(in.readLong(), in.readLong(), in.readLong(), in.readLong());
    }

    void write(SliceOutput out) {
        out.writeLong(begin);
        out.writeLong(end);
        out.writeLong(maxMs);
        out.writeLong(bytes);
    }

    TimeChunk clip(long newBegin, long newEnd) {
        return new TimeChunk(newBegin, newEnd, maxMs, (long) ((double) bytes * (newEnd - newBegin) / (end - begin)));
    }

    TimeChunk join(TimeChunk next) {
        return new TimeChunk(
                begin, next.end, end == next.begin ? Math.max(maxMs, next.maxMs) : UNKNOWN, bytes + next.bytes);
    }
}
