package io.ternmq.cluster.leader;

import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.leader.LeaderMonitor.Leader;
import io.ternmq.cluster.raft.RatisNode;
import java.io.IOException;
import org.agrona.concurrent.EpochClock;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the remote leader: through Ratis or, while this node is outside the Raft group, by polling the peers.
 * Single-threaded.
 */
public final class LeaderLocator {
    private final RatisNode ratis;

    private final LeaderSearch search;
    private final MissingLeader missing;

    /**
     * @param identity the local TLS identity; null without inter-node TLS
     * @param whileMissing called every ten seconds while a member of the Raft group knows no leader
     */
    public LeaderLocator(RatisNode ratis, EpochClock clock, @Nullable NodeIdentity identity, Runnable whileMissing) {
        this.ratis = ratis;

        this.search = new LeaderSearch(clock, identity);
        this.missing = new MissingLeader(clock, identity, whileMissing);
    }

    /** Polls the members on behalf of a node that is still joining. */
    @Nullable
    public Leader search(NodeMembership joining) {
        try {
            return search.find(joining.group(), joining.id());
        } catch (IOException e) {
            return null;
        }
    }

    /**
     * Returns the remote leader; null if it is unknown or is this node.
     *
     * @param isInRaftGroup whether this node takes part in Raft replication
     */
    @Nullable
    public Leader find(boolean isInRaftGroup) {
        try {
            RaftServer.Division division = ratis.division();
            if (!isInRaftGroup) {
                return search.find(division.getGroup(), division.getId());
            }
            RaftPeerId leader = division.getInfo().getLeaderId();
            if (leader == null) {
                missing.check(division.getGroup(), division.getId());
                return null;
            }
            missing.found();
            RaftPeer node = leader.equals(division.getId())
                    ? null
                    : division.getRaftConf().getPeer(leader);
            if (node == null) {
                return null;
            }
            return new Leader(node, division.getGroup());
        } catch (IOException | IllegalStateException e) {
            return null; // during startup or shutdown
        }
    }
}
