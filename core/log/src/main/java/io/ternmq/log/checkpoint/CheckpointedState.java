package io.ternmq.log.checkpoint;

import io.ternmq.log.storage.SliceInput;
import io.ternmq.log.storage.SliceOutput;
import io.ternmq.protocol.upgrade.FeatureLevel;

/** State that a checkpoint stores in independent parts, called slices. */
public interface CheckpointedState {
    /**
     * Returns the number of slices of the state. The number is read when a checkpoint begins, and must not change
     * until that checkpoint ends.
     */
    int sliceCount();

    /** Writes the current content of one slice. Keep it to a few hundred KiB, since this blocks the writer thread. */
    void writeSlice(int slice, SliceOutput out);

    /**
     * Restores one slice.
     *
     * @param stamp the log end position when the slice was written; the slice includes exactly the records before that
     *     position
     */
    void restoreSlice(int slice, SliceInput in, long stamp);

    /** Returns the level of the formats that the log may write. */
    default FeatureLevel featureLevel() {
        return FeatureLevel.OLDEST;
    }
}
