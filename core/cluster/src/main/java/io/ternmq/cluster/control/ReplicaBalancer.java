package io.ternmq.cluster.control;

import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.config.NodeZones;
import io.ternmq.cluster.config.ReplicaPlacement;
import io.ternmq.cluster.config.ShardSpec;
import io.ternmq.cluster.peer.Observers;
import io.ternmq.cluster.peer.PeerPoller;
import io.ternmq.cluster.peer.PeerRpc;
import io.ternmq.cluster.peer.Peers;
import io.ternmq.cluster.peer.StagingRequest;
import io.ternmq.cluster.peer.ZoneQuery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the replication factor of all shards and balances replicas across zones and nodes. Runs on the leader of the
 * metadata shard, one {@link ReplicaMove} at a time.
 *
 * <p>While a shard survives the loss of any zone, a new replica in a zone is staged: it copies the log and waits, and
 * this class adds it by a compare-and-set of the Raft configuration. Any other new replica adds itself.
 */
public final class ReplicaBalancer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaBalancer.class);
    private static final long ROUND_MS = 500;
    private static final long ZONES_MS = 10_000;
    private static final int FAILED_ROUNDS_MAX = 20;

    /** A move closes a node's connections, of which one may still await the response to adding the shard. */
    private static final long NEW_SHARD_PAUSE_MS = 10_000;

    private final ClusterSettings settings;
    private final Supplier<ReplicaPlacement> placement;
    private final Supplier<ClusterLayout> layout;
    private final EpochClock clock;
    private final PeerPoller rounds;
    private @Nullable ReplicaMove last;
    private volatile @Nullable ReplicaMove current;
    private int failedRounds;
    private NodeZones zones = NodeZones.NONE;
    private long zonesDueMs;
    private int shardCount = Integer.MAX_VALUE;
    private long pausedUntilMs;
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

    /** Returns the move in progress, or null. Any thread. */
    public @Nullable ReplicaMove current() {
        return current;
    }

    private void rebalance(boolean isLeader, Supplier<List<NodeAddress>> alive) {
        if (!isLeader) {
            leaderSinceMs = Long.MAX_VALUE;
            current = null;
            return;
        }
        leaderSinceMs = Math.min(leaderSinceMs, clock.time());
        if (!layout.get().isSpread()) {
            return;
        }
        ReplicaPlacement now = placement.get();
        if (now.equals(ReplicaPlacement.UNKNOWN) || hasNewShard(now)) {
            return;
        }
        if (clock.time() - leaderSinceMs < Observers.HEARTBEAT_TIMEOUT_MS) {
            return; // a new leader may not have heard from all live nodes yet
        }
        List<NodeAddress> nodes = alive.get();
        if (!learnZones(nodes)) {
            return;
        }
        ReplicaMove next = ReplicaMove.next(now, nodes, layout.get().replicas(), zones);
        if (next == null) {
            current = null;
            return;
        }
        ReplicaMove move = last != null && last.precedes(next, now, nodes, zones) ? last : next;
        current = move;
        try {
            execute(move, now.members().get(move.shard()), nodes);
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

    private boolean hasNewShard(ReplicaPlacement now) {
        if (now.members().size() > shardCount) {
            pausedUntilMs = clock.time() + NEW_SHARD_PAUSE_MS;
        }
        shardCount = now.members().size();
        long leftMs = pausedUntilMs - clock.time();
        return leftMs > 0 && leftMs <= NEW_SHARD_PAUSE_MS; // a clock that is set back ends the pause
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

    private void execute(ReplicaMove move, List<NodeAddress> members, List<NodeAddress> alive) throws IOException {
        if (!move.equals(last)) {
            move.added().forEach(node -> LOG.info("Node {} gets a replica of shard {}", node, move.shard()));
            last = move;
        }
        List<NodeAddress> targets = addresses(move.added(), move.shard());
        boolean isStaged = zones.keepsQuorum(members) && move.added().stream().allMatch(zones::hasZone);
        if (!isStaged && targets.size() == 1 && move.removed().isEmpty()) {
            var _ = PeerRpc.TAKE.call(targets.get(0), settings.identity());
            return;
        }
        // No node gets a Raft id before all have the log, because a node with an id needs a leader to restart.
        if (send(StagingRequest.COPY, targets).size() < targets.size()) {
            return;
        }
        List<RaftPeer> staged = new ArrayList<>();
        send(StagingRequest.SERVE, targets).forEach((node, id) -> staged.add(NodeMembership.peer(id, node)));
        if (staged.size() == targets.size()) {
            replace(move, members, staged, alive);
        }
    }

    /** Sends the request to all nodes, even if one fails, and returns the results of those that are done. */
    private Map<NodeAddress, String> send(StagingRequest request, List<NodeAddress> nodes) throws IOException {
        Map<NodeAddress, String> results = new HashMap<>();
        IOException failure = null;
        for (NodeAddress node : nodes) {
            try {
                String result = request.send(node, settings.identity());
                if (result != null) {
                    results.put(node, result);
                }
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return results;
    }

    /** The placement may be stale, so the leader's configuration has the last word. */
    private void replace(ReplicaMove move, List<NodeAddress> members, List<RaftPeer> staged, List<NodeAddress> alive)
            throws IOException {
        int number = move.shard();
        List<NodeAddress> staying = members.stream()
                .filter(node -> alive.contains(node) && !move.removed().contains(node))
                .toList();
        try (ClusterControl shard = connect(addresses(staying, number))) {
            if (shard.replace(addresses(members, number), addresses(move.removed(), number), staged)) {
                move.removed().forEach(node -> LOG.info("{} is no longer a replica of shard {}", node, number));
            }
        }
    }

    private ClusterControl connect(List<NodeAddress> replicas) throws IOException {
        var failure = new IOException("none of the replicas that stay is reachable");
        for (NodeAddress replica : replicas) {
            try {
                return ClusterControl.connect(replica, settings.identity());
            } catch (IOException e) {
                failure = e;
            }
        }
        throw failure;
    }

    private static List<NodeAddress> addresses(List<NodeAddress> nodes, int shard) {
        return nodes.stream().map(node -> ShardSpec.address(node, shard)).toList();
    }

    @Override
    public void close() {
        rounds.close();
    }
}
