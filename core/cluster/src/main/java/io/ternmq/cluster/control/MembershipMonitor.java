package io.ternmq.cluster.control;

import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.leader.ClockMonitor.Nodes;
import io.ternmq.cluster.membership.Reconfiguration;
import io.ternmq.cluster.peer.NodeStatus;
import io.ternmq.cluster.peer.PeerPoller;
import io.ternmq.cluster.peer.Peers;
import java.io.IOException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this node was removed from a shard's Raft group, since a removed member gets no notification. Polls the
 * leader.
 */
public final class MembershipMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipMonitor.class);
    private static final long ROUND_MS = 2_000;

    private final ClusterSettings settings;
    private final Supplier<@Nullable Nodes> nodes;
    private final LongSupplier lastIndex;
    private final Runnable replaced;
    private final PeerPoller rounds;

    /**
     * @param nodes the locally known replicas; null while this node is the leader or not a member, or replicas never move
     * @param lastIndex the last local Raft index
     * @param replaced called once when this node's replica has moved to other nodes
     */
    public MembershipMonitor(
            ClusterSettings settings, Supplier<@Nullable Nodes> nodes, LongSupplier lastIndex, Runnable replaced) {
        this.lastIndex = lastIndex;
        this.settings = settings;
        this.nodes = nodes;
        this.replaced = replaced;
        this.rounds = new PeerPoller("tern-membership-monitor", settings.identity(), Peers.RESPONSE_TIMEOUT_MS);
    }

    public void start() {
        rounds.start(this::check, ROUND_MS);
    }

    private void check() {
        Nodes current = nodes.get();
        if (current == null) {
            return;
        }
        Peers peers = rounds.peers(current.group());
        boolean knowsLeader = false;
        for (RaftPeer other : Peers.others(current.group(), current.own())) {
            try {
                NodeStatus status = peers.status(other.getId());
                knowsLeader |= status.serves();
                if (leaveIfRemoved(peers, other, status, current.own())) {
                    return;
                }
            } catch (IOException e) {
                LOG.debug("{} does not respond", other, e);
            }
        }
        if (!knowsLeader) {
            checkUnknownLeader(current);
        }
    }

    /** If this node was down during a change, the leader may be a member of which it has never heard. */
    private void checkUnknownLeader(Nodes current) {
        try {
            Reconfiguration.Leader leader = new Reconfiguration(settings.identity()).leader(current.group());
            try (var peers = new Peers(leader.group(), settings.identity())) {
                NodeStatus status = peers.status(leader.peer().getId());
                var _ = leaveIfRemoved(peers, leader.peer(), status, current.own());
            }
        } catch (IOException e) {
            LOG.debug("No leader responds", e);
        }
    }

    private boolean leaveIfRemoved(Peers peers, RaftPeer other, NodeStatus status, RaftPeerId own) throws IOException {
        // The index check rules out a deposed leader that still claims to lead. Such a leader has no entries newer than
        // this node's.
        boolean isLeader = status.serves() && status.applied().index() > lastIndex.getAsLong();
        RaftGroup now = isLeader ? peers.group(other.getId()) : null;
        if (now == null || now.getPeer(own) != null) {
            return false;
        }
        leave(now);
        return true;
    }

    private void leave(RaftGroup others) throws IOException {
        NodeMembership before = NodeMembership.read(settings.directory());
        if (before != null) {
            LOG.info(
                    "Shard {} has moved to other nodes; this node is no longer a replica",
                    settings.shard().number());
            before.without(settings.own(), others).write(settings.directory());
            rounds.close();
            replaced.run();
        }
    }

    @Override
    public void close() {
        rounds.close();
    }
}
