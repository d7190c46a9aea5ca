package io.ternmq.cluster.config;

/**
 * A follower as seen by the leader.
 *
 * @param address its client address
 * @param behind its lag in batches
 * @param behindMs age of the oldest batch that it lacks, in milliseconds
 * @param silentMs time since its last response, in milliseconds
 */
public record FollowerView(NodeAddress address, long behind, long behindMs, long silentMs) {
    /** Like Kafka's {@code replica.lag.time.max.ms}. */
    private static final long LAG_MS_MAX = 5_000;

    /** Returns whether clients are told that it is an in-sync replica. */
    public boolean isInSync() {
        return silentMs <= LAG_MS_MAX && (behind == 0 || behindMs <= LAG_MS_MAX);
    }
}
