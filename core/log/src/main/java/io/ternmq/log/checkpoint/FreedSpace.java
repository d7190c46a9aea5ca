package io.ternmq.log.checkpoint;

import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.storage.SliceInput;
import io.ternmq.log.storage.SliceOutput;

/**
 * What a checkpoint knows of the log's deleted parts. From format 4 on, this is its first slice:
 * <pre>
 *   deleted · has stored starts 1 · removals        each set of ranges: bound count 4 · bounds 8 each
 * </pre>
 *
 * @param hasStoredStarts see {@link io.ternmq.log.index.LogBounds#hasStoredStarts}
 * @param removals see {@link io.ternmq.log.append.RemovalPositions}
 */
public record FreedSpace(PositionRanges deleted, boolean hasStoredStarts, PositionRanges removals) {
    /** Returns what holds for an older checkpoint, which has only the start of the log. */
    static FreedSpace ofStart(long startPosition, long replayPosition) {
        return new FreedSpace(
                PositionRanges.of(0, startPosition), false, PositionRanges.of(startPosition, replayPosition));
    }

    static FreedSpace read(SliceInput in) {
        return new FreedSpace(PositionRanges.read(in), in.readByte() != 0, PositionRanges.read(in));
    }

    SliceOutput encode() {
        var out = new SliceOutput();
        deleted.write(out);
        out.writeByte(hasStoredStarts ? 1 : 0);
        removals.write(out);
        return out;
    }
}
