package io.ternmq.broker.core;

import java.util.Comparator;
import java.util.List;

/**
 * The nodes of a cluster as seen by the leader.
 *
 * @param leader this node's client address; empty on a standalone server
 * @param term increases with each leader change
 */
public record Replicas(String leader, long term, List<Follower> followers) {
    private static final long RESPONSIVE_MS = 1_000;

    /** The value for a standalone server. */
    public static final Replicas NONE = new Replicas("", 0, List.of());

    /**
     * Chooses the node through which clients reach the leader when they cannot connect to the leader's own address.
     * The choice stays the same as long as the followers respond.
     *
     * @return HOST:PORT of a follower, or of the leader if there is no follower; empty without a cluster
     */
    public String proxy() {
        return followers.stream()
                .min(Comparator.<Follower>comparingLong(node -> Math.max(node.silentMs(), RESPONSIVE_MS))
                        .thenComparing(Follower::address))
                .map(Follower::address)
                .orElse(leader);
    }
}
