package io.ternmq.cluster.control;

import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeZones;
import io.ternmq.cluster.config.ReplicaPlacement;
import io.ternmq.cluster.config.ShardSpec;
import io.ternmq.cluster.peer.Observers;
import io.ternmq.cluster.peer.PeerPoller;
import io.ternmq.cluster.peer.PeerRpc;
import io.ternmq.cluster.peer.Peers;
import io.ternmq.cluster.peer.ZoneQuery;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the replication factor of all shards and balances replicas across zones and nodes. Runs on the leader of the
 * metadata shard, one {@link ReplicaMove} at a time.
 */
public final class ReplicaBalancer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaBalancer.class);
    private static final long ROUND_MS = 500;
    private static final long ZONES_MS = 10_000;
    private static final int FAILED_ROUNDS_MAX = 20;

    private final ClusterSettings settings;
    private final Supplier<ReplicaPlacement> placement;
    private final Supplier<ClusterLayout> layout;
    private final EpochClock clock;
    private final PeerPoller rounds;
    private @Nullable ReplicaMove logged;
    private int failedRounds;
    private NodeZones zones = NodeZones.NONE;
    private long zonesDueMs;
    private long leaderSinceMs = Long.MAX_VALUE;

    public ReplicaBalancer(
            ClusterSettings settings,
            Supplier<ReplicaPlacement> placement,
            Supplier<ClusterLayout> layout,
            EpochClock clock) {
        this.placement = placement;
        this.settings = settings;
        this.layout = layout;
        this.clock = clock;
        this.rounds = new PeerPoller("tern-replica-balancer", settings.identity(), Peers.RESPONSE_TIMEOUT_MS);
    }

    /**
     * @param isLeader whether this node is the leader of the metadata shard
     * @param alive all reachable nodes, including this one
     */
    public void start(BooleanSupplier isLeader, Supplier<List<NodeAddress>> alive) {
        rounds.start(() -> rebalance(isLeader.getAsBoolean(), alive), ROUND_MS);
    }

    private void rebalance(boolean isLeader, Supplier<List<NodeAddress>> alive) {
        if (!isLeader) {
            leaderSinceMs = Long.MAX_VALUE;
            return;
        }
        leaderSinceMs = Math.min(leaderSinceMs, clock.time());
        if (!layout.get().isSpread()) {
            return;
        }
        ReplicaPlacement now = placement.get();
        if (now.equals(ReplicaPlacement.UNKNOWN) || clock.time() - leaderSinceMs < Observers.HEARTBEAT_TIMEOUT_MS) {
            return; // a new leader may not have heard from all live nodes yet
        }
        List<NodeAddress> nodes = alive.get();
        if (!learnZones(nodes)) {
            return;
        }
        ReplicaMove move = ReplicaMove.next(now, nodes, layout.get().replicas(), zones);
        if (move == null) {
            logged = null;
            return;
        }
        try {
            NodeAddress target = ShardSpec.address(move.node(), move.shard());
            if (move.isAdded()) {
                add(move, target);
            } else {
                remove(move, target);
            }
            failedRounds = 0;
        } catch (IOException | IllegalStateException e) {
            // Warn only after several failures, because a node is briefly unreachable after it has copied a shard.
            if (++failedRounds == FAILED_ROUNDS_MAX) {
                LOG.warn(
                        "Failed to move a replica of shard {}, retrying: {}",
                        move.shard(),
                        String.valueOf(e.getMessage()));
            }
        }
    }

    /**
     * Returns whether the zones of all the nodes are known. They are asked repeatedly, because a node may restart in
     * another zone. A node that fails keeps its last zone.
     */
    private boolean learnZones(List<NodeAddress> nodes) {
        if (clock.time() >= zonesDueMs || !zones.byNode().keySet().containsAll(nodes)) {
            Map<NodeAddress, String> known = new HashMap<>(zones.byNode());
            for (NodeAddress node : nodes) {
                try {
                    known.put(node, Objects.requireNonNullElse(ZoneQuery.ask(node, settings.identity()), ""));
                } catch (IOException e) {
                    LOG.debug("{} has not reported its zone", node, e);
                }
            }
            zones = new NodeZones(known);
            zonesDueMs = clock.time() + ZONES_MS;
        }
        return zones.byNode().keySet().containsAll(nodes);
    }

    private void add(ReplicaMove move, NodeAddress target) throws IOException {
        if (!move.equals(logged)) {
            LOG.info("Node {} gets a replica of shard {}", move.node(), move.shard());
            logged = move;
        }
        String unused = PeerRpc.TAKE.call(target, settings.identity());
    }

    /** The placement and the local replica may both be stale, so the leader's configuration has the last word. */
    private void remove(ReplicaMove move, NodeAddress target) throws IOException {
        NodeAddress here = ShardSpec.address(settings.own(), move.shard());
        try (ClusterControl shard = ClusterControl.connect(here, settings.identity())) {
            List<NodeAddress> members = shard.members();
            if (members.size() <= layout.get().replicas() || !members.contains(target)) {
                return;
            }
            if (!shard.hasQuorumWithout(target)) {
                throw new IOException("too few replicas respond to remove " + move.node());
            }
            shard.release(target, layout.get().replicas());
            LOG.info("{} is no longer a replica of shard {}", move.node(), move.shard());
        }
    }

    @Override
    public void close() {
        rounds.close();
    }
}
