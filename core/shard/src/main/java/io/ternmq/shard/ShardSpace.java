package io.ternmq.shard;

/**
 * The disk space of a shard.
 *
 * @param isFull whether sends are rejected for lack of space
 * @param quorumFreeBytes the free space of the fullest follower that a quorum needs; {@link Long#MAX_VALUE} if none
 * @param quorumFollower that follower's host and port in this shard; empty if none
 * @param reservedBytes the free space below which sends are rejected
 * @param deadBytes an estimate of what deleted messages still take in the log
 * @param graceBytes the files of freed segments that are kept for backups
 * @param pinnedBytes the part of those that a running backup has not read yet
 */
public record ShardSpace(
        boolean isFull,
        long freeBytes,
        long quorumFreeBytes,
        String quorumFollower,
        long reservedBytes,
        long deadBytes,
        long graceBytes,
        long pinnedBytes) {
    /** Estimates what is freed when the disk needs it. */
    public long reclaimableBytes() {
        return deadBytes + graceBytes;
    }
}
