package io.ternmq.cluster.config;

/**
 * A follower as seen by the leader.
 *
 * @param address its client address
 * @param behind its lag in batches
 * @param behindMs age of the oldest batch that it lacks, in milliseconds
 * @param silentMs time since its last response, in milliseconds
 */
public record FollowerView(NodeAddress address, long behind, long behindMs, long silentMs) {}
