package io.ternmq.cluster;

import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the replication factor of all shards and balances replicas across nodes. Runs on the leader of the
 * metadata shard, one {@link ReplicaMove} at a time.
 */
final class ReplicaMoves implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaMoves.class);
    private static final long ROUND_MS = 2_000;
    private static final int FAILED_ROUNDS_MAX = 5;

    private final ClusterSettings settings;
    private final Supplier<Placement> placement;
    private final Supplier<ClusterLayout> layout;
    private final EpochClock clock;
    private final PeerRounds rounds;
    private @Nullable ReplicaMove told;
    private int failedRounds;
    private long leadsSinceMs = Long.MAX_VALUE;

    ReplicaMoves(
            ClusterSettings settings, Supplier<Placement> placement, Supplier<ClusterLayout> layout, EpochClock clock) {
        this.placement = placement;
        this.settings = settings;
        this.layout = layout;
        this.clock = clock;
        this.rounds = new PeerRounds("tern-replica-balancer", settings.identity(), Peers.ANSWER_MS_MAX);
    }

    /**
     * @param leads whether this node is the leader of the metadata shard
     * @param alive all reachable nodes, including this one
     */
    void start(BooleanSupplier leads, Supplier<List<Address>> alive) {
        rounds.start(() -> look(leads.getAsBoolean(), alive), ROUND_MS);
    }

    private void look(boolean leads, Supplier<List<Address>> alive) {
        if (!leads) {
            leadsSinceMs = Long.MAX_VALUE;
            return;
        }
        leadsSinceMs = Math.min(leadsSinceMs, clock.time());
        Placement now = placement.get();
        if (now.equals(Placement.UNKNOWN) || clock.time() - leadsSinceMs < Spectators.SILENT_MS_MAX) {
            return; // some nodes may not have discovered this leader yet
        }
        ReplicaMove move = ReplicaMove.next(now, alive.get(), layout.get().replicas());
        if (move == null) {
            told = null;
            return;
        }
        try {
            Address there = ShardPlace.address(move.node(), move.shard());
            if (move.isAdded()) {
                add(move, there);
            } else {
                remove(move, there);
            }
            failedRounds = 0;
        } catch (IOException | IllegalStateException e) {
            if (++failedRounds == FAILED_ROUNDS_MAX) { // a node is briefly unreachable after it has copied a shard
                LOG.warn("Failed to move a replica of shard {}, retrying: {}", move.shard(), String.valueOf(e.getMessage()));
            }
        }
    }

    private void add(ReplicaMove move, Address there) throws IOException {
        if (!move.equals(told)) {
            LOG.info("Assigning to {} a replica of shard {}", move.node(), move.shard());
            told = move;
        }
        String unused = NodeQuestion.TAKE.ask(there, settings.identity());
    }

    /**
     * The local placement may be a few seconds old, so the shard's members are checked before a replica is removed.
     */
    private void remove(ReplicaMove move, Address there) throws IOException {
        Address here = ShardPlace.address(settings.own(), move.shard());
        try (ClusterControl shard = ClusterControl.connect(here, settings.identity())) {
            List<Address> members = shard.members();
            if (members.size() <= layout.get().replicas() || !members.contains(there)) {
                return;
            }
            shard.release(there);
            LOG.info("{} is no longer a replica of shard {}", move.node(), move.shard());
        }
    }

    @Override
    public void close() {
        rounds.close();
    }
}
