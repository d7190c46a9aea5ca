package io.ternmq.log.checkpoint;

import io.ternmq.log.entry.ChainLink;

/**
 * A checkpoint that passed verification.
 *
 * @param logId id of the log it belongs to
 * @param replay where replay starts, and the chain values that the entry there must match
 * @param position the log end position when the last slice was produced; the log is fsynced up to here
 * @param startPosition the log start position at that time
 */
public record CheckpointSummary(
        String name, long logId, ChainLink replay, long position, long startPosition, long bytes, int format) {}
