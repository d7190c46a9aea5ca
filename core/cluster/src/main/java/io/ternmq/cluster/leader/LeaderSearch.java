package io.ternmq.cluster.leader;

import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.leader.LeaderMonitor.Leader;
import io.ternmq.cluster.peer.Peers;
import java.io.IOException;
import org.agrona.concurrent.EpochClock;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/**
 * Polls the other nodes for the leader while this node is outside the Raft group and gets no heartbeats.
 * Single-threaded; may block.
 */
final class LeaderSearch {
    private static final long INTERVAL_MS = 1_000;

    private final EpochClock clock;
    private final @Nullable NodeIdentity identity;
    private @Nullable Leader found;
    private long nextMs;

    /** @param identity the local TLS identity; null without inter-node TLS */
    LeaderSearch(EpochClock clock, @Nullable NodeIdentity identity) {
        this.clock = clock;
        this.identity = identity;
    }

    /** Returns the node that most recently served clients, or null. */
    @Nullable
    Leader find(RaftGroup group, RaftPeerId own) throws IOException {
        long nowMs = clock.time();
        if (nowMs >= nextMs || nowMs < nextMs - INTERVAL_MS) {
            found = poll(group, own);
            nextMs = clock.time() + INTERVAL_MS;
        }
        return found;
    }

    private @Nullable Leader poll(RaftGroup group, RaftPeerId own) throws IOException {
        try (var peers = new Peers(group, identity)) {
            for (RaftPeer other : Peers.others(group, own)) {
                if (peers.serves(other.getId())) {
                    return new Leader(other, group);
                }
            }
        }
        return null;
    }
}
