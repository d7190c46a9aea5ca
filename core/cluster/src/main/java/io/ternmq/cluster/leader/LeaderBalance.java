package io.ternmq.cluster.leader;

import io.ternmq.cluster.config.FollowerView;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.ReplicaPlacement;
import io.ternmq.cluster.config.ShardSpec;
import io.ternmq.cluster.peer.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the current leader should transfer leadership to the shard's preferred leader. This spreads the
 * leaders over the in-sync nodes. Single-threaded.
 */
public final class LeaderBalance {
    private static final long INTERVAL_MS = 500;
    public static final long LAG_BATCHES_MAX = 100;

    private final ShardSpec shard;
    private final BooleanSupplier isSpread;
    private final Supplier<ReplicaPlacement> placement;
    private final NodeAddress own;
    private final long heartbeatTimeoutMs;
    private final EpochClock clock;
    private @Nullable NodeAddress candidate;
    private long sinceMs;
    private long nextMs;

    /**
     * @param isSpread whether a replication factor is set
     * @param placement the placement of all shards; used only if a replication factor is set
     * @param heartbeatTimeoutMs a follower without a heartbeat for longer is not in sync
     */
    public LeaderBalance(
            ShardSpec shard,
            BooleanSupplier isSpread,
            Supplier<ReplicaPlacement> placement,
            NodeAddress own,
            long heartbeatTimeoutMs,
            EpochClock clock) {
        this.placement = placement;
        this.heartbeatTimeoutMs = heartbeatTimeoutMs;
        this.shard = shard;
        this.isSpread = isSpread;
        this.own = own;
        this.clock = clock;
    }

    public boolean isDue() {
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
    public NodeAddress successor(List<FollowerView> followers) {
        NodeAddress best = best(followers);
        if (best == null || !best.equals(candidate)) {
            candidate = best;
            sinceMs = clock.time();
            return null;
        }
        if (clock.time() - sinceMs < shard.inSyncMs()) {
            return null;
        }
        candidate = null; // restarts the delay, so a failed transfer is not retried immediately
        return best;
    }

    /**
     * Returns whether the successor could serve immediately and stay leader. A node without free disk space would
     * transfer leadership straight back.
     */
    public static boolean canLead(NodeStatus successor) {
        return successor.phase() == NodeStatus.Phase.STARTED && successor.freeBytes() > DiskMonitor.MARGIN_BYTES;
    }

    private @Nullable NodeAddress best(List<FollowerView> followers) {
        List<NodeAddress> nodes =
                new ArrayList<>(followers.stream().map(FollowerView::address).toList());
        nodes.add(own);
        for (NodeAddress node : preferredLeaders(nodes)) {
            if (node.equals(own)) {
                return null;
            }
            if (followers.stream().anyMatch(follower -> follower.address().equals(node) && isInSync(follower))) {
                return node;
            }
        }
        return null;
    }

    /** Returns the leader candidates in order of preference; empty while the placement is unknown. */
    private List<NodeAddress> preferredLeaders(List<NodeAddress> nodes) {
        if (!isSpread.getAsBoolean()) {
            return shard.preferredLeaders(nodes);
        }
        ReplicaPlacement all = placement.get();
        return all.equals(ReplicaPlacement.UNKNOWN)
                ? List.of()
                : all.preferredLeaders(shard.number()).stream()
                        .map(node -> ShardSpec.address(node, shard.number()))
                        .toList();
    }

    private boolean isInSync(FollowerView follower) {
        return follower.silentMs() <= heartbeatTimeoutMs && follower.behind() <= LAG_BATCHES_MAX;
    }
}
