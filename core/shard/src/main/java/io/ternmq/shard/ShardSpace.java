package io.ternmq.shard;

/**
 * The disk space of a shard.
 *
 * @param isFull whether sends are rejected for lack of space
 * @param reservedBytes the free space below which they are
 * @param reclaimableBytes an estimate of what deleted messages still take, which is freed when the disk needs it
 */
public record ShardSpace(boolean isFull, long freeBytes, long reservedBytes, long reclaimableBytes) {}
