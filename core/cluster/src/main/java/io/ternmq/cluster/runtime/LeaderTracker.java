package io.ternmq.cluster.runtime;

import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.DifferentSettingsException;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.leader.LeaderLocator;
import io.ternmq.cluster.leader.LeaderMonitor;
import io.ternmq.cluster.observer.RemoteShard;
import io.ternmq.cluster.peer.NodeStatus;
import io.ternmq.cluster.peer.PeerPoller;
import io.ternmq.cluster.recovery.StallDetector;
import io.ternmq.cluster.replica.Replica;
import io.ternmq.cluster.role.NodeRole;
import io.ternmq.cluster.role.NodeState;
import io.ternmq.cluster.storage.AppliedIndex;
import io.ternmq.cluster.storage.ShardFiles;
import io.ternmq.protocol.net.HostResolver;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies the shard's host of which other node is the leader. Also makes this node step down as leader if its disk
 * hangs, and fails it if the leader lacks entries that it has applied, or if an older node starts beside it.
 */
public final class LeaderTracker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderTracker.class);

    /** While a node replays entries that its log already has, its position is briefly ahead of its index. */
    private static final long DIVERGED_MS_MIN = 3_000;

    private final LocalReplica local;
    private final NodeState state;
    private final Replica replica;
    private final LeaderLocator locator;
    private final LeaderMonitor monitor;
    private final StallDetector diskStall;
    private final StallDetector divergence;
    private final AddressMonitor addresses;
    private final PeerPoller addressRounds;

    /** Confined to the thread of {@link #addressRounds}. */
    private boolean hasMetOlderNode;

    public LeaderTracker(LocalReplica local, RaftLifecycle raft, EpochClock clock) {
        this.local = local;
        this.state = local.state();
        this.replica = local.replica();
        ClusterSettings settings = local.settings();
        this.locator = new LeaderLocator(local.ratis(), clock, settings.identity(), () -> {
            failIfRescuedElsewhere();
            raft.rejoinIfMoved();
        });
        this.diskStall = new StallDetector(clock, StallDetector.STALLED_TIMEOUTS_MAX * settings.electionTimeoutMs());
        this.divergence = new StallDetector(clock, DIVERGED_MS_MIN);
        this.addresses = new AddressMonitor(HostResolver.SERVER);
        this.addressRounds = new PeerPoller("tern-address-monitor", null, 0);
        Consumer<NodeStatus> onStatus = raft::onLeaderStatus;
        this.monitor = new LeaderMonitor(
                this::findLeader,
                local.host()::servedBy,
                onStatus.andThen(this::failIfDiverged),
                this::roomBytesIfFull,
                clock,
                settings.identity());
    }

    void start() {
        monitor.start();
        addressRounds.start(this::checkMembers, AddressMonitor.ROUND_MS);
    }

    private void checkMembers() {
        addresses.check(members());
        hasMetOlderNode = hasMetOlderNode || local.failIfOlderNodes();
    }

    private List<NodeAddress> members() {
        RemoteShard shard = state.remote();
        try {
            return shard != null
                    ? shard.membership().addresses()
                    : NodeMembership.addresses(local.ratis().nodes().getPeers());
        } catch (IOException | IllegalStateException notRunning) {
            return List.of();
        }
    }

    private long roomBytesIfFull() {
        return state.remote() != null || local.disk().hasFreeSpace()
                ? 0
                : ShardFiles.roomBytes(
                        local.settings().shardDirectory(), local.disk().freeBytes());
    }

    /** Runs on a thread that never blocks on the disk. */
    private LeaderMonitor.@Nullable Leader findLeader() {
        RemoteShard shard = state.remote();
        if (shard != null) {
            return shard.leader();
        }
        stepDownIfStalled();
        return switch (state.role()) {
            case UNATTACHED, OBSERVER -> null;
            case JOINING, JOINING_SUSPENDED -> locator.search(local.membership().get());
            case VOTER -> locator.find(true);
            case SUSPENDED -> locator.find(false);
            case STOPPING -> locator.find(local.ratis().isRunning());
        };
    }

    /**
     * Fails this node if another member has gone through a forced recovery. Called only while no leader is known, so
     * that a forced recovery done by mistake cannot stop a working cluster.
     */
    private void failIfRescuedElsewhere() {
        try {
            local.requireNotRescuedElsewhere();
        } catch (DifferentSettingsException e) {
            local.host().failed(String.valueOf(e.getMessage()), e);
        }
    }

    /** Leaves the log in place, because only an operator can choose between two histories. */
    private void failIfDiverged(NodeStatus leader) {
        AppliedIndex own = local.appliedIndex().written();
        AppliedIndex theirs = leader.applied();
        boolean isDiverged = state.role() == NodeRole.VOTER && leader.serves() && own.isMissingFrom(theirs);
        if (divergence.isStalled(!isDiverged, own.index())) {
            String reason = "the leader " + leader.address() + " lacks committed entries, so "
                    + local.settings().shardDirectory() + " may hold the only copy of acknowledged messages."
                    + " To keep this node's history, stop all nodes and run 'tern cluster rescue' here. To keep the"
                    + " leader's, move this data directory away and start the node with an empty one";
            local.host().failed(reason, new IllegalStateException("this node has " + own + ", the leader " + theirs));
        }
    }

    private void stepDownIfStalled() {
        AppliedIndex applied = local.appliedIndex().written();
        long position = local.position();
        boolean isIdle = !replica.isLeading() || (!replica.isCommitting() && position >= applied.position());
        if (diskStall.isStalled(isIdle, applied.index() + position)
                && local.disk().hasFreeSpace()) {
            LOG.error("Writes are stalled, possibly on a hung disk; stepping down as leader");
            local.ratis().stepDown();
            replica.lost();
        }
    }

    @Override
    public void close() {
        monitor.close();
        addressRounds.close();
    }
}
