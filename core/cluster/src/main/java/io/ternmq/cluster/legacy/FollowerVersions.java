package io.ternmq.cluster.legacy;

import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.peer.LevelQuery;
import io.ternmq.cluster.peer.PeerThreads;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Asks followers whether they read record batches, and remembers their last responses. Thread-safe. */
public final class FollowerVersions {
    private final Set<RaftPeerId> upgraded = ConcurrentHashMap.newKeySet();
    private final Set<RaftPeerId> older = ConcurrentHashMap.newKeySet();

    /** Completes with whether the follower reads record batches, or fails if it is unreachable. */
    public CompletableFuture<Boolean> probe(RaftPeerId leader, RaftPeer follower, @Nullable NodeIdentity identity) {
        return CompletableFuture.supplyAsync(() -> ask(leader, follower, identity), PeerThreads.serial());
    }

    private boolean ask(RaftPeerId leader, RaftPeer follower, @Nullable NodeIdentity identity) {
        try {
            if (!LevelQuery.supports(
                    NodeMembership.address(follower), identity, leader.toString(), FeatureLevel.V0_1)) {
                upgraded.remove(follower.getId());
                older.add(follower.getId());
                return false;
            }
            upgraded.add(follower.getId());
            older.remove(follower.getId());
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Responds to a leader's probe. That leader is upgraded, which it can no longer report once it has failed. */
    public String respond(String leaderId) {
        if (!leaderId.isEmpty()) {
            upgraded.add(RaftPeerId.valueOf(leaderId));
            older.remove(RaftPeerId.valueOf(leaderId));
        }
        return LevelQuery.response();
    }

    public boolean hasOlderMember(RaftServer.Division member) {
        return !older.isEmpty()
                && member.getRaftConf().getCurrentPeers().stream().anyMatch(peer -> older.contains(peer.getId()));
    }

    /** Returns whether all other members have reported to this process that they read record batches. */
    public boolean areAllUpgraded(RaftServer.Division member) {
        for (RaftPeer peer : member.getRaftConf().getCurrentPeers()) {
            if (!peer.getId().equals(member.getId()) && !upgraded.contains(peer.getId())) {
                return false;
            }
        }
        return true;
    }
}
