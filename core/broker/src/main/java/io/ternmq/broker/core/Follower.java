package io.ternmq.broker.core;

/**
 * A follower as seen by the leader.
 *
 * @param behind its lag in Raft log entries
 * @param behindMs how long the oldest of those entries has been missing
 * @param silentMs the time since the last contact
 */
public record Follower(String address, long behind, long behindMs, long silentMs) {}
