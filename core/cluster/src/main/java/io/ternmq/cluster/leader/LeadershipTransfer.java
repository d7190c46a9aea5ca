package io.ternmq.cluster.leader;

import io.ternmq.cluster.config.FollowerView;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.membership.LocalMembership;
import io.ternmq.cluster.peer.PeerRpc;
import io.ternmq.cluster.peer.Peers;
import io.ternmq.cluster.raft.RatisNode;
import io.ternmq.cluster.replica.Replica;
import io.ternmq.cluster.replica.ShardHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.Set;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Transfers leadership from this node to another one. Call it on the replica thread, except where noted. */
public final class LeadershipTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);
    private static final long ANNOUNCE_MS_MAX = 500;

    private final RatisNode ratis;
    private final Replica replica;
    private final ShardHost host;
    private final LocalMembership membership;
    private final LeaderLog leaderLog;
    private final @Nullable NodeIdentity identity;
    private volatile boolean succeeded;

    public LeadershipTransfer(
            RatisNode ratis,
            Replica replica,
            ShardHost host,
            LocalMembership membership,
            LeaderLog leaderLog,
            @Nullable NodeIdentity identity) {
        this.ratis = ratis;
        this.replica = replica;
        this.host = host;
        this.membership = membership;
        this.leaderLog = leaderLog;
        this.identity = identity;
    }

    /** Returns whether another node became leader in the last transfer. Thread-safe. */
    public boolean hasSucceeded() {
        return succeeded;
    }

    /**
     * Finishes the requests in progress, then transfers. Does nothing on a follower.
     *
     * @param target null for the most up-to-date follower
     */
    public void to(@Nullable RaftPeerId target) throws IOException {
        // Announce first, while clients are still being served.
        Set<NodeAddress> down = replica.isLeading() ? announce() : Set.of();
        replica.transferLeadership(() -> succeeded = ratis.transfer(target, down));
    }

    /** Transfers leadership from a node that was elected but must not serve. */
    public void beforeServing() {
        succeeded = ratis.transfer(null, announce());
    }

    /**
     * Schedules a transfer. Any thread; does not block.
     *
     * @return false when this node is not the leader
     */
    public boolean begin(String targetId) {
        if (!replica.isLeading()) {
            return false;
        }
        replica.execute(() -> {
            try {
                to(RaftPeerId.valueOf(targetId));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return true;
    }

    /** Schedules a transfer to a node with more than the given free disk space, if there is one. */
    public void toNodeWithSpace(long freeBytes) throws IOException {
        RaftServer.Division division = ratis.division();
        try (var peers = new Peers(division.getGroup(), identity)) {
            for (RaftPeer other : Peers.others(division.getGroup(), division.getId())) {
                if (peers.hasFreeSpace(other.getId(), freeBytes)) {
                    LOG.warn("The disk is full; transferring leadership to {}, which has free space", other.getId());
                    var _ = begin(other.getId().toString());
                    return;
                }
            }
        }
    }

    /**
     * Announces the transfer to the followers, so that they make new clients wait for the next leader. It also lets
     * them log why the leader changed, which Ratis does not report.
     *
     * @return the followers that reject the connection
     */
    private Set<NodeAddress> announce() {
        RaftPeerId own = membership.get().id();
        leaderLog.transferAnnounced(own);
        Set<NodeAddress> down = new HashSet<>();
        for (FollowerView follower : ratis.followers(replica::lagMs)) {
            try {
                var _ = PeerRpc.TRANSFER.call(follower.address(), identity, own.toString(), ANNOUNCE_MS_MAX);
            } catch (IOException e) {
                LOG.debug("Failed to announce the leadership transfer to {}", follower.address(), e);
                if (Status.fromThrowable(e).getCode() == Status.Code.UNAVAILABLE) {
                    down.add(follower.address());
                }
            }
        }
        host.transferAnnounced();
        return down;
    }
}
