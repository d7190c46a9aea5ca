package io.ternmq.cluster;

import io.ternmq.cluster.ClockWatch.Nodes;
import java.io.IOException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this node was removed from a shard's Raft group, since a removed member gets no notification. Polls the
 * leader on a dedicated thread.
 */
final class MembershipWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipWatch.class);
    private static final long ROUND_MS = 2_000;

    private final ClusterSettings settings;
    private final Supplier<@Nullable Nodes> nodes;
    private final LongSupplier newestBatch;
    private final Runnable replaced;
    private final PeerRounds rounds;

    /**
     * @param nodes the locally known replicas; null while this node is the leader or not a member
     * @param newestBatch the last local Raft index
     * @param replaced called once when this node's replica has moved to other nodes
     */
    MembershipWatch(
            ClusterSettings settings, Supplier<@Nullable Nodes> nodes, LongSupplier newestBatch, Runnable replaced) {
        this.newestBatch = newestBatch;
        this.settings = settings;
        this.nodes = nodes;
        this.replaced = replaced;
        this.rounds = new PeerRounds("tern-membership-monitor", settings.identity(), Peers.ANSWER_MS_MAX);
    }

    void start() {
        rounds.start(this::look, ROUND_MS);
    }

    private void look() {
        Nodes current = nodes.get();
        if (current == null) {
            return;
        }
        Peers peers = rounds.peers(current.group());
        for (RaftPeer other : Peers.others(current.group(), current.own())) {
            try {
                NodeStatus status = peers.status(other.getId());
                // a stale leader that does not yet know it was replaced has no newer entry
                boolean leads = status.serves() && status.applied().index() > newestBatch.getAsLong();
                RaftGroup now = leads ? peers.group(other.getId()) : null;
                if (now != null && now.getPeer(current.own()) == null) {
                    leave(now);
                    return;
                }
            } catch (IOException e) {
                LOG.debug("{} does not respond", other, e);
            }
        }
    }

    private void leave(RaftGroup others) throws IOException {
        Membership before = Membership.read(settings.folder());
        if (before != null) {
            LOG.info(
                    "Shard {} has moved to other nodes; this node is no longer a replica",
                    settings.shard().number());
            before.without(settings.own(), others).write(settings.folder());
            rounds.close();
            replaced.run();
        }
    }

    @Override
    public void close() {
        rounds.close();
    }
}
