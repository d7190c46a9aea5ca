package io.ternmq.cluster.runtime;

import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.leader.LeaderBalance;
import io.ternmq.cluster.leader.LeadershipTransfer;
import io.ternmq.cluster.peer.NodeStatus;
import io.ternmq.cluster.peer.Peers;
import io.ternmq.cluster.raft.RatisNode;
import io.ternmq.cluster.recovery.CorruptRanges;
import io.ternmq.cluster.recovery.LogRepair;
import io.ternmq.cluster.replica.Replica;
import io.ternmq.cluster.role.NodeState;
import io.ternmq.log.CommitLog;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.EpochClock;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The replica thread: applies Raft events and, between them, runs the periodic checks that need the replica. */
public final class ReplicaLoop {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaLoop.class);
    private static final long ROUND_MS = 100;
    private static final long CONFIRMED_INDEXES_EVERY_MS = 1_000;

    private final LocalReplica local;
    private final RaftLifecycle raft;
    private final LeadershipTransfer transfer;
    private final BooleanSupplier isClockSkewed;
    private final CorruptRanges corruptRanges;
    private final ClusterSettings settings;
    private final NodeState state;
    private final RatisNode ratis;
    private final Replica replica;
    private final LeaderBalance balance;
    private final RaftLogExpiry raftLogExpiry;
    private final Thread thread = new Thread(this::run, "tern-replica");
    private final EpochClock clock;
    private long membersStoredMs;
    private long confirmedIndexesStoredMs;

    public ReplicaLoop(
            LocalReplica local,
            RaftLifecycle raft,
            LeadershipTransfer transfer,
            BooleanSupplier isClockSkewed,
            CorruptRanges corruptRanges,
            EpochClock clock) {
        this.local = local;
        this.clock = clock;
        this.raft = raft;
        this.transfer = transfer;
        this.isClockSkewed = isClockSkewed;
        this.corruptRanges = corruptRanges;
        this.settings = local.settings();
        this.state = local.state();
        this.ratis = local.ratis();
        this.replica = local.replica();
        this.raftLogExpiry = new RaftLogExpiry(local, clock);
        this.balance = new LeaderBalance(
                settings.shard(),
                () -> local.state().layout().isSpread(),
                local.host()::placement,
                settings.own(),
                settings.electionTimeoutMs(),
                clock);
    }

    void start() {
        thread.start();
    }

    /**
     * Waits for the replica thread to end, which it does once the node is stopping.
     *
     * @return false if it was not running
     */
    public boolean awaitEnd() throws InterruptedException {
        boolean wasRunning = thread.isAlive();
        thread.join();
        return wasRunning;
    }

    private void run() {
        try {
            while (!state.isStopping()) {
                replica.doWork(ROUND_MS);
                transferIfClockSkewed();
                balanceLeaders();
                local.disk().check(replica.isLeading());
                repairLog();
                if (!replica.isFailed() && !state.isStopping()) {
                    raft.supervise();
                    storeMembers();
                    storeConfirmedIndexes();
                    raftLogExpiry.check();
                }
            }
            ratis.storeConfirmedIndexes();
            transfer.to(null);
            replica.close();
        } catch (IOException | RuntimeException | Error e) {
            if (state.isStopping()) {
                LOG.error("The log could not be closed cleanly; the next start recovers it", e);
            } else {
                local.host().failed("its replica thread ended", e);
                raft.leave(); // so that this node does not remain the leader without a running shard
            }
        }
    }

    /** Persists the current members, at most once per {@code ROUND_MS / 2}, however many batches arrive. */
    private void storeMembers() {
        long nowMs = clock.time();
        if (Math.abs(nowMs - membersStoredMs) < ROUND_MS / 2) {
            return;
        }
        membersStoredMs = nowMs;
        try {
            if (local.membership().update(ratis.nodes())) {
                // Ratis keeps calling a member at the first address that it has learned.
                LOG.info(
                        "Other nodes have new addresses: {}",
                        local.membership().get().addresses());
                ratis.leave(); // the supervisor then restarts Ratis
            }
        } catch (IOException | IllegalStateException e) {
            LOG.debug(
                    "Failed to persist the membership, retrying later", e); // Ratis is restarting, or the disk is full
        }
    }

    private void storeConfirmedIndexes() {
        long nowMs = clock.time();
        if (Math.abs(nowMs - confirmedIndexesStoredMs) >= CONFIRMED_INDEXES_EVERY_MS) {
            confirmedIndexesStoredMs = nowMs;
            ratis.storeConfirmedIndexes();
        }
    }

    private void repairLog() {
        CommitLog log = replica.log();
        if (log == null || !corruptRanges.isDue()) {
            return;
        }
        try {
            RaftServer.Division division = ratis.division();
            List<RaftPeer> others = Peers.others(division.getGroup(), division.getId());
            try (var peers = new Peers(division.getGroup(), settings.identity())) {
                corruptRanges.repair((position, bytes) -> LogRepair.run(log, position, bytes, others, peers));
            }
        } catch (IOException | IllegalStateException e) {
            LOG.debug("Log repair skipped: this node is currently not in the Raft group", e);
        }
    }

    /** Transfers leadership if this node's clock is skewed. The clock may have been changed since the election. */
    private void transferIfClockSkewed() throws IOException {
        if (isClockSkewed.getAsBoolean() && replica.isLeading()) {
            transfer.to(null);
        }
    }

    private void balanceLeaders() throws IOException {
        if (state.layout().shards() == 1 || !balance.isDue()) {
            return;
        }
        NodeAddress successor = balance.successor(local.followers());
        if (successor != null && canLead(successor)) {
            LOG.info(
                    "Rebalancing leaders: {} is the preferred leader of shard {}",
                    successor,
                    settings.shard().number());
            RaftPeerId id = Peers.find(ratis.nodes(), successor);
            transfer.to(id);
        }
    }

    private boolean canLead(NodeAddress node) throws IOException {
        RaftGroup group = ratis.nodes();
        RaftPeerId id = Peers.find(group, node);
        try (var peers = new Peers(group, settings.identity())) {
            NodeStatus status = id == null ? null : peers.status(id);
            return status != null && LeaderBalance.canLead(status);
        } catch (IOException unreachable) {
            return false;
        }
    }
}
