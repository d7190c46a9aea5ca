package io.ternmq.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Decides on the leader whether to transfer leadership to the shard's preferred leader, so that leaders are spread
 * over the in-sync nodes. Single-threaded.
 */
final class LeaderBalance {
    private static final long INTERVAL_MS = 500;
    private static final long BEHIND_MAX = 100;

    private final ShardPlace shard;
    private final Supplier<Placement> placement;
    private final Address own;
    private final long silentMsMax;
    private final EpochClock clock;
    private @Nullable Address candidate;
    private long sinceMs;
    private long nextMs;

    /**
     * @param placement the placement of all shards; used only if a replication factor is set
     * @param silentMsMax a follower without a heartbeat for longer is not in sync
     */
    LeaderBalance(ShardPlace shard, Supplier<Placement> placement, Address own, long silentMsMax, EpochClock clock) {
        this.placement = placement;
        this.silentMsMax = silentMsMax;
        this.shard = shard;
        this.own = own;
        this.clock = clock;
    }

    boolean isDue() {
        long nowMs = clock.time();
        if (nowMs < nextMs && nowMs >= nextMs - INTERVAL_MS) {
            return false;
        }
        nextMs = nowMs + INTERVAL_MS;
        return true;
    }

    /**
     * Returns the node that should take over leadership now, or null.
     *
     * @param followers this leader's followers; empty if this node is not the leader
     */
    @Nullable
    Address successor(List<FollowerView> followers) {
        Address best = best(followers);
        if (best == null || !best.equals(candidate)) {
            candidate = best;
            sinceMs = clock.time();
            return null;
        }
        if (clock.time() - sinceMs < shard.keptUpMs()) {
            return null;
        }
        candidate = null; // if the transfer fails, it is retried after the same delay
        return best;
    }

    private @Nullable Address best(List<FollowerView> followers) {
        List<Address> nodes =
                new ArrayList<>(followers.stream().map(FollowerView::address).toList());
        nodes.add(own);
        for (Address node : order(nodes)) {
            if (node.equals(own)) {
                return null;
            }
            if (followers.stream().anyMatch(follower -> follower.address().equals(node) && keepsUp(follower))) {
                return node;
            }
        }
        return null;
    }

    /** Returns the leader candidates in order of preference; empty while the placement is unknown. */
    private List<Address> order(List<Address> nodes) {
        if (!shard.layout().isSpread()) {
            return shard.order(nodes);
        }
        Placement all = placement.get();
        return all.equals(Placement.UNKNOWN)
                ? List.of()
                : all.order(shard.number()).stream()
                        .map(node -> ShardPlace.address(node, shard.number()))
                        .toList();
    }

    private boolean keepsUp(FollowerView follower) {
        return follower.silentMs() <= silentMsMax && follower.behind() <= BEHIND_MAX;
    }
}
