package io.ternmq.pubsub;

/**
 * A message's location in the cluster as one long. The highest byte is the shard number, and the other bytes are the
 * log position. In the metadata shard and on a standalone server, the location equals the log position.
 */
public final class MessageLocation {
    private static final int SHARD_SHIFT = 56;
    private static final long POSITION_MASK = (1L << SHARD_SHIFT) - 1;

    private MessageLocation() {}

    public static long of(int shard, long position) {
        return (long) shard << SHARD_SHIFT | position;
    }

    public static int shard(long location) {
        return (int) (location >>> SHARD_SHIFT);
    }

    public static long position(long location) {
        return location & POSITION_MASK;
    }
}
