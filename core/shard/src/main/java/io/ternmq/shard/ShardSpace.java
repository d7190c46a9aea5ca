package io.ternmq.shard;

/**
 * The disk space of a shard.
 *
 * @param isFull whether sends are rejected for lack of space
 * @param reservedBytes the free space below which they are
 * @param deadBytes an estimate of what deleted messages still take in the log
 * @param graceBytes the files of freed segments that are kept for backups
 */
public record ShardSpace(boolean isFull, long freeBytes, long reservedBytes, long deadBytes, long graceBytes) {
    /** Estimates what is freed when the disk needs it. */
    public long reclaimableBytes() {
        return deadBytes + graceBytes;
    }
}
