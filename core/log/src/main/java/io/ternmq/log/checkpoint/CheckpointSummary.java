package io.ternmq.log.checkpoint;

import io.ternmq.log.entry.ChainLink;
import io.ternmq.log.index.PositionRanges;

/**
 * A checkpoint that passed verification.
 *
 * @param logId id of the log it belongs to
 * @param replay where replay starts, and the chain values that the entry there must match
 * @param position the log end position when the last slice was produced; the log is fsynced up to here
 * @param space what was deleted when the checkpoint began
 */
public record CheckpointSummary(
        String name, long logId, ChainLink replay, long position, FreedSpace space, long bytes, int format) {
    public PositionRanges deleted() {
        return space.deleted();
    }

    public boolean listsFreedRanges() {
        return format >= CheckpointLayout.FORMAT_VALUE;
    }

    public long startPosition() {
        return deleted().skip(0);
    }
}
