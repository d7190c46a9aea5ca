package io.ternmq.log.checkpoint;

import io.ternmq.log.storage.SliceOutput;

/**
 * One section (slice) of a checkpoint, waiting to be written.
 *
 * @param owner the component that the slice belongs to; one of the owner constants of {@link CheckpointLayout}
 * @param stamp the log end position when the slice was produced
 */
public record CheckpointSlice(int owner, int number, long stamp, SliceOutput bytes) {}
