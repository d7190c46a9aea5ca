package io.ternmq.cluster.runtime;

import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.DifferentSettingsException;
import io.ternmq.cluster.config.FollowerView;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.leader.ClockMonitor;
import io.ternmq.cluster.leader.DiskMonitor;
import io.ternmq.cluster.membership.LocalMembership;
import io.ternmq.cluster.membership.OlderNodes;
import io.ternmq.cluster.membership.Reconfiguration;
import io.ternmq.cluster.membership.RescuedNodes;
import io.ternmq.cluster.observer.RemoteShard;
import io.ternmq.cluster.peer.Peers;
import io.ternmq.cluster.raft.RatisNode;
import io.ternmq.cluster.replica.Replica;
import io.ternmq.cluster.replica.ShardHost;
import io.ternmq.cluster.role.NodeRole;
import io.ternmq.cluster.role.NodeState;
import io.ternmq.cluster.storage.AppliedIndexTracker;
import io.ternmq.log.CommitLog;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;

/**
 * The components of one shard on this node. They are shared by the startup code, the replica thread and the code that
 * responds to peers.
 */
public record LocalReplica(
        ClusterSettings settings,
        ShardHost host,
        NodeState state,
        LocalMembership membership,
        RatisNode ratis,
        Replica replica,
        AppliedIndexTracker appliedIndex,
        DiskMonitor disk) {

    /** Returns the committed position of the local log, or 0 while it is opening. */
    public long position() {
        CommitLog log = replica.log();
        return log == null ? 0 : log.committedPosition();
    }

    public List<FollowerView> followers() {
        return ratis.followers(replica::lagMs);
    }

    /** Returns the Raft group and this node's id; null while it is not a member. */
    public ClockMonitor.@Nullable Nodes nodes() {
        try {
            return new ClockMonitor.Nodes(ratis.nodes(), ratis.division().getId());
        } catch (IOException | IllegalStateException e) {
            return null;
        }
    }

    /**
     * Returns the address at which the shard's leader lists this node's id; null if there is no leader, or it does not
     * list that id. Asks the other members, and blocks while they do not respond.
     */
    @Nullable
    NodeAddress addressAtLeader() {
        NodeMembership known = membership.get();
        try {
            RaftPeer own = new Reconfiguration(settings.identity())
                    .leader(known.group())
                    .group()
                    .getPeer(known.id());
            return own == null ? null : NodeMembership.address(own);
        } catch (Reconfiguration.NoLeaderException e) {
            return null;
        }
    }

    /**
     * Returns whether this node must rejoin under a new id in order to be reached. Ratis cannot change the address of a
     * running group's member, but it can replace the member, if the others have a quorum without it.
     */
    boolean mustRejoin(@Nullable NodeAddress atLeader) {
        return atLeader != null
                && !atLeader.equals(settings.own())
                && Peers.without(membership.get().group(), settings.own()).size() > 1;
    }

    /** See {@link OlderNodes}. A joining node may not have copied the cluster's level yet, so it does not ask. */
    void requireNoOlderNodes() throws DifferentSettingsException {
        RemoteShard remote = state.remote();
        if (remote != null) {
            OlderNodes.requireNone(
                    settings, remote.catalog(), remote.membership().addresses());
        } else if (state.role() == NodeRole.VOTER) {
            OlderNodes.requireNone(settings, replica.catalog(), membership.get().addresses());
        }
    }

    /** Like {@link #requireNoOlderNodes}, for a node that has started. Returns whether that has failed the node. */
    boolean failIfOlderNodes() {
        try {
            requireNoOlderNodes();
            return false;
        } catch (DifferentSettingsException e) {
            host.failed(String.valueOf(e.getMessage()), e);
            return true;
        }
    }

    /**
     * Throws if another member has left the cluster through a rescue (forced recovery). Asks the other members, and
     * blocks while they do not respond.
     */
    void requireNotRescuedElsewhere() throws DifferentSettingsException {
        CommitLog log = replica.log();
        if (log != null) {
            RescuedNodes.requireNoneAmong(settings, membership.get().group(), log.logId());
        }
    }
}
