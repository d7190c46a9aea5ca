package io.ternmq.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.agrona.concurrent.EpochClock;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies log entries that Ratis fails to replicate. If the next entry a follower needs is the first one the leader
 * retains, Ratis never sends it, because AppendEntries must name the preceding entry. Such a follower copies the
 * missing data itself and restarts Ratis after it.
 */
final class CatchUp {
    private static final Logger LOG = LoggerFactory.getLogger(CatchUp.class);

    private final ClusterSettings settings;
    private final RatisNode ratis;
    private final LocalMembership membership;
    private final Replica replica;
    private final Marks marks;
    private final Filling filling;
    private final Order order;
    private final Stall stall;
    /** A copy is scheduled or running. */
    private volatile boolean copies;

    /** Restarts Ratis from the end of the shard's log. */
    @FunctionalInterface
    interface Order {
        void beginAgain() throws IOException;
    }

    CatchUp(
            ClusterSettings settings,
            RatisNode ratis,
            LocalMembership membership,
            Replica replica,
            Marks marks,
            Filling filling,
            Order order,
            EpochClock clock) {
        this.settings = settings;
        this.ratis = ratis;
        this.membership = membership;
        this.replica = replica;
        this.marks = marks;
        this.filling = filling;
        this.order = order;
        this.stall = new Stall(clock, ClusterNode.STALLED_TIMEOUTS_MAX * settings.electionTimeoutMs());
    }

    /**
     * Detects that replication to this node has stalled. Called by the thread that polls the leader.
     *
     * @param leader the leader's latest status
     * @param canCopy whether this node has a replica, is in the Raft group and has free disk space
     */
    void look(NodeStatus leader, boolean canCopy) {
        long index = marks.written().index();
        boolean lacksNothing = leader.applied().index() <= index;
        if (stall.isStalled(lacksNothing || !canCopy || copies, index)) {
            copies = true;
            replica.execute(() -> copyAndBeginAgain(index));
        }
    }

    private void copyAndBeginAgain(long stalledIndex) {
        try {
            if (marks.written().index() == stalledIndex) {
                LOG.warn("This follower lags and receives no entries from the leader; copying the missing entries");
                Mark unused = copy(ratis.division().getInfo().getLeaderId());
                replica.reopen();
                order.beginAgain();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            copies = false;
        }
    }

    /**
     * Copies the missing data on the replica thread and leaves the log closed.
     *
     * @param first the node to try first, or null for any
     * @return the new applied index
     */
    Mark copy(@Nullable RaftPeerId first) throws IOException {
        RaftGroup configured = ratis.division().getGroup(); // empty while this node joins
        RaftGroup group = configured.getPeers().isEmpty() ? membership.get().group() : configured;
        List<RaftPeer> nodes = new ArrayList<>(Peers.without(group, settings.own()));
        nodes.sort(Comparator.comparing(node -> !node.getId().equals(first)));
        replica.closeLog();
        try (var peers = new Peers(group, settings.identity())) {
            return filling.run(nodes, peers);
        }
    }
}
