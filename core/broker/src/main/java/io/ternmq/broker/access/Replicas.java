package io.ternmq.broker.access;

import java.util.Comparator;
import java.util.List;

/**
 * The nodes of a cluster, as the one that leads sees them.
 *
 * @param leader where clients reach this node; empty where there is no cluster
 * @param term grows with each change of leader
 * @param followers the other nodes
 */
public record Replicas(String leader, long term, List<Follower> followers) {
    private static final long RESPONSIVE_MS = 1_000;

    /** This server has its log alone. */
    public static final Replicas NONE = new Replicas("", 0, List.of());

    /**
     * Chooses the node through which clients reach the leader when its own address fails. The choice is stable while followers respond.
     *
     * @return HOST:PORT of a follower, or of the leader when there is none; empty without a cluster
     */
    public String proxy() {
        return followers.stream()
                .min(Comparator.<Follower>comparingLong(node -> Math.max(node.silentMs(), RESPONSIVE_MS))
                        .thenComparing(Follower::address))
                .map(Follower::address)
                .orElse(leader);
    }
}
