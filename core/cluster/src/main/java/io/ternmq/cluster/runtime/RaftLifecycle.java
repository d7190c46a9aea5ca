package io.ternmq.cluster.runtime;

import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.leader.LeaderLog;
import io.ternmq.cluster.leader.LeadershipTransfer;
import io.ternmq.cluster.membership.LocalMembership;
import io.ternmq.cluster.membership.Reconfiguration;
import io.ternmq.cluster.membership.StoredShard;
import io.ternmq.cluster.peer.NodeStatus;
import io.ternmq.cluster.peer.Peers;
import io.ternmq.cluster.raft.LogStateMachine;
import io.ternmq.cluster.raft.LostEntriesException;
import io.ternmq.cluster.raft.RatisNode;
import io.ternmq.cluster.raft.RatisSupervisor;
import io.ternmq.cluster.recovery.CatchUp;
import io.ternmq.cluster.recovery.LogFetcher;
import io.ternmq.cluster.replica.Consensus;
import io.ternmq.cluster.replica.Replica;
import io.ternmq.cluster.role.NodeState;
import io.ternmq.cluster.storage.AppliedIndex;
import io.ternmq.cluster.storage.RaftStorageFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts Ratis for the replica, suspends it after a failure and restarts it. Ratis must not keep running after a failed
 * write: it would acknowledge the leader's retry from memory, without storing the entry.
 */
public final class RaftLifecycle implements Consensus, LogStateMachine.Events {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLifecycle.class);

    private final LocalReplica local;
    private final LeaderLog leaderLog;
    private final LeadershipTransfer transfer;
    private final LongPredicate isClockSkewed;
    private final ClusterSettings settings;
    private final NodeState state;
    private final LocalMembership membership;
    private final RatisNode ratis;
    private final Replica replica;
    private final CatchUp catchUp;
    private final RatisSupervisor supervisor;

    public RaftLifecycle(
            LocalReplica local,
            LeaderLog leaderLog,
            LeadershipTransfer transfer,
            LongPredicate isClockSkewed,
            LogFetcher logFetcher,
            EpochClock clock,
            NanoClock nanoClock) {
        this.local = local;
        this.leaderLog = leaderLog;
        this.transfer = transfer;
        this.isClockSkewed = isClockSkewed;
        this.settings = local.settings();
        this.state = local.state();
        this.membership = local.membership();
        this.ratis = local.ratis();
        this.replica = local.replica();
        this.catchUp = new CatchUp(
                settings, ratis, membership, replica, local.appliedIndex(), logFetcher, this::restartRaft, clock);
        this.supervisor = new RatisSupervisor(nanoClock, new SupervisedRatis());
    }

    void serve() throws IOException {
        NodeMembership known = membership.get();
        AppliedIndex applied = local.appliedIndex().flushed();
        new RaftStorageFiles(settings.directory()).deleteOutdated(applied);
        membership.configurationFile().beforeStart(known.group().getGroupId(), applied.index());
        ratis.serve(known.id(), known.group());
    }

    private void restartRaft() throws IOException {
        if (!replica.isFailed()) {
            replica.closeRaft(ratis::close);
            state.resume(); // change the role first, because the restarted Ratis may fail again immediately
            serve();
        }
    }

    /** Restarts Ratis if it has stopped. Replica thread. */
    void supervise() {
        supervisor.check();
    }

    void onLeaderStatus(NodeStatus leader) {
        if (state.remote() == null) {
            catchUp.check(leader, !state.role().isSuspended() && local.disk().hasFreeSpace());
        }
    }

    @Override
    public void propose(byte[] frame, boolean isUrgent) {
        // MQTT's subscribers get the messages of the other shards from the replicas on the first shard's leader.
        ratis.propose(frame, isUrgent || settings.shard().number() != 0, replica::lost);
    }

    @Override
    public void stepDown() {
        ratis.stepDown();
    }

    @Override
    public void leave() {
        var _ = state.suspend();
        ratis.leave();
    }

    @Override
    public boolean declinesLeadership(long logTimeMs) {
        if (local.failIfOlderNodes()) {
            return true;
        }
        boolean isSkewed = isClockSkewed.test(logTimeMs);
        if (isSkewed) {
            transfer.beforeServing();
        }
        return isSkewed;
    }

    @Override
    public void leaderChanged(RaftPeerId leader) {
        try {
            RaftServer.Division division = ratis.division();
            leaderLog.changed(leader, division.getId(), division.getInfo().getCurrentTerm());
        } catch (IOException | IllegalStateException e) {
            LOG.debug("The leader is now {}", leader, e); // this exception occurs during startup or shutdown
        }
    }

    @Override
    public void failed(Throwable cause) {
        if (cause instanceof LostEntriesException lost) {
            replica.execute(() -> rejoin(lost));
        } else if (state.suspend()) {
            LOG.error("Cannot write the Raft log; replication is paused until writes succeed", cause);
            ratis.leave(); // after a failed write Ratis stops writing, but keeps buffering entries in memory
            replica.lost();
        }
    }

    /** Rejoins if the leader sends its heartbeats to this node's former address. Blocks while it asks the leader. */
    void rejoinIfMoved() {
        NodeAddress atLeader = StoredShard.hasMoved(settings.directory()) ? local.addressAtLeader() : null;
        if (local.mustRejoin(atLeader)) {
            replica.execute(
                    () -> rejoin(new IOException("The leader knows this node by its former address " + atLeader)));
        }
    }

    /** Stores a new id, with which the next start joins. The commit log stays, because it has only committed entries. */
    private void rejoin(IOException cause) {
        if (state.isStopping() || replica.isFailed()) {
            return;
        }
        if (cause instanceof LostEntriesException) {
            LOG.error(
                    "{} is an older copy, or its disk has lost writes: {}. This node rejoins under a new id",
                    settings.directory(),
                    cause.getMessage());
        } else {
            LOG.info("{}. This node rejoins under a new id", cause.getMessage());
        }
        NodeMembership known = membership.get();
        try {
            replica.closeRaft(ratis::close);
            if (state.role().isJoining()) { // another thread is completing that join, and would store the old id
                replica.fail("it has lost writes during its join. Start it with an empty data directory", cause);
                return;
            }
            membership.beginJoin(known.group(), known.layout(), false);
        } catch (IOException e) {
            replica.fail("it could not store its new id", e);
            return;
        }
        state.stop();
        local.host().replaced();
    }

    @Override
    public CompletableFuture<AppliedIndex> installSnapshot() {
        var installed = new CompletableFuture<AppliedIndex>();
        replica.execute(() -> {
            try {
                AppliedIndex copied = catchUp.copy();
                if (wouldForgetMembers(copied.index())) {
                    replica.reopen();
                    restartRaft();
                } else {
                    installed.complete(copied);
                    replica.reopen();
                }
            } catch (IOException e) {
                installed.completeExceptionally(e);
                throw new UncheckedIOException(e);
            }
        });
        return installed;
    }

    /**
     * Ratis has the leader's latest configuration from the notification. If that lies after the snapshot, the next entry
     * discards it, and Ratis returns to the members from before the snapshot.
     */
    private boolean wouldForgetMembers(long snapshotIndex) throws IOException {
        return membership.configurationFile().isUnread(snapshotIndex)
                && ratis.division().getRaftConf().getLogEntryIndex() > snapshotIndex;
    }

    /** Called on the replica thread. */
    private final class SupervisedRatis implements RatisSupervisor.Actions {
        @Override
        public boolean isRunning() {
            return !state.role().isSuspended() && ratis.isRunning();
        }

        /**
         * In a cluster whose replicas can move between nodes, removal from the Raft group is routine and is handled by
         * {@code MembershipMonitor}.
         */
        @Override
        public boolean isWaiting() {
            return !local.disk().hasFreeSpace() || (state.layout().isSpread() && lacksThisNode());
        }

        @Override
        public boolean isRemoved() {
            return !state.layout().isSpread() && lacksThisNode() && !learnsReplicationFactor();
        }

        /** A node that was down may have lost its replica to a replication factor that it has never seen. */
        private boolean learnsReplicationFactor() {
            try {
                Reconfiguration.Leader leader = new Reconfiguration(settings.identity())
                        .leader(membership.get().group());
                try (var peers = new Peers(leader.group(), settings.identity())) {
                    state.learnReplicas(peers.layout(List.of(leader.peer())).replicas());
                }
            } catch (IOException e) {
                LOG.debug("The leader has not reported the replication factor", e);
            }
            return state.layout().isSpread();
        }

        private boolean lacksThisNode() {
            NodeMembership known = membership.get();
            try {
                return !state.role().isJoining()
                        && new Reconfiguration(settings.identity())
                                        .leader(known.group())
                                        .group()
                                        .getPeer(known.id())
                                == null;
            } catch (Reconfiguration.NoLeaderException e) {
                return false;
            }
        }

        @Override
        public void restart() throws IOException {
            replica.lost();
            restartRaft();
        }

        @Override
        public void fail(String reason) {
            replica.fail(reason, new IllegalStateException("Ratis is not running"));
        }
    }
}
