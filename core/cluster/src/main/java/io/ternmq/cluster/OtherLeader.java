package io.ternmq.cluster;

import io.ternmq.cluster.LeaderWatch.Leader;
import java.io.IOException;
import org.agrona.concurrent.EpochClock;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Finds the other node that leads: as Ratis knows it or, while this node has no part in the order, by asking the others. One thread. */
final class OtherLeader {
    private final RatisNode ratis;

    private final LeaderSearch search;
    private final MissingLeader missing;

    /** @param identity the caller; null where nodes do not encrypt */
    OtherLeader(RatisNode ratis, EpochClock clock, @Nullable NodeIdentity identity) {
        this.ratis = ratis;

        this.search = new LeaderSearch(clock, identity);
        this.missing = new MissingLeader(clock, identity);
    }

    /** Asks the members, for a node that is not one yet. */
    @Nullable
    Leader search(Membership joining) {
        try {
            return search.find(joining.group(), joining.id());
        } catch (IOException e) {
            return null;
        }
    }

    /**
     * Looks once.
     *
     * @param isOrdering whether this node has a part in the order
     * @return null when none is known, or when it is this one
     */
    @Nullable
    Leader find(boolean isOrdering) {
        try {
            RaftServer.Division division = ratis.division();
            if (!isOrdering) {
                return search.find(division.getGroup(), division.getId());
            }
            RaftPeerId leader = division.getInfo().getLeaderId();
            if (leader == null) {
                missing.look(division.getGroup(), division.getId());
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
            return null; // while the node starts or ends
        }
    }
}
